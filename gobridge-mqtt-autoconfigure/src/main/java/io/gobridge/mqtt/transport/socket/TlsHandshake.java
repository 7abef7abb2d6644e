package io.gobridge.mqtt.transport.socket;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

import javax.net.SocketFactory;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.session.BrokerAddress;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.security.SSLSocketFactoryFactory;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Puts TLS on an open socket: with the server name if the host has one, and with the name
 * checked against the certificate in the handshake itself. Otherwise the parameters of
 * the socket factory stay as they are, unless Paho's TLS properties list cipher suites.
 */
public final class TlsHandshake {

	private static final String CIPHER_SUITES = SSLSocketFactoryFactory.CIPHERSUITES;

	private TlsHandshake() {
	}

	/**
	 * Does the handshake.
	 * @param plain the connected socket; a TLS socket if the TLS factory made it
	 * @param address what it is connected to
	 * @param options whether the host name is verified, and where sockets come from
	 * @param configured the session's own factory, or {@code null}. Used if a customizer
	 * has replaced it in the options by a factory of plain sockets
	 * @param alpn the protocol names to offer
	 * @param ignored is told which of Paho's TLS properties have no effect
	 * @return the socket to use instead
	 * @throws IOException if the handshake fails
	 * @throws MqttException if Paho's TLS properties cannot be used
	 */
	public static SSLSocket run(Socket plain, BrokerAddress address, MqttConnectionOptions options,
			@Nullable SSLSocketFactory configured, List<String> alpn, Consumer<String> ignored)
			throws IOException, MqttException {
		SSLSocketFactory factory = factory(options, configured, ignored);
		// From a plain factory, a TLS socket would end at a proxy and not at the broker.
		SSLSocket socket = (plain instanceof SSLSocket tls && options.getSocketFactory() instanceof SSLSocketFactory)
				? tls : (SSLSocket) factory.createSocket(plain, address.host(), address.port(), true);
		limitCipherSuites(socket, options.getSSLProperties(), ignored);
		SSLParameters parameters = socket.getSSLParameters();
		if (options.isHttpsHostnameVerificationEnabled()) {
			parameters.setEndpointIdentificationAlgorithm("HTTPS");
		}
		if (parameters.getServerNames() == null || parameters.getServerNames().isEmpty()) {
			parameters.setServerNames(serverNames(address.host()));
		}
		if (!alpn.isEmpty()) {
			parameters.setApplicationProtocols(alpn.toArray(String[]::new));
		}
		socket.setSSLParameters(parameters);
		socket.startHandshake();
		HostnameVerifier verifier = options.getSSLHostnameVerifier();
		if (verifier != null && !verifier.verify(address.host(), socket.getSession())) {
			socket.getSession().invalidate();
			throw new SSLPeerUnverifiedException("The host name verifier refused " + address.host());
		}
		return socket;
	}

	/** Leaves the socket's cipher suites as they are if it supports none of the list. */
	private static void limitCipherSuites(SSLSocket socket, @Nullable Properties properties, Consumer<String> ignored) {
		String list = (properties != null) ? properties.getProperty(CIPHER_SUITES) : null;
		if (list == null) {
			return;
		}
		List<String> supported = List.of(socket.getSupportedCipherSuites());
		List<String> suites = new ArrayList<>(List.of(StringUtils.tokenizeToStringArray(list, ",")));
		List<String> unknown = suites.stream().filter((suite) -> !supported.contains(suite)).toList();
		suites.removeAll(unknown);
		if (!suites.isEmpty()) {
			socket.setEnabledCipherSuites(suites.toArray(String[]::new));
		}
		if (!unknown.isEmpty()) {
			ignored.accept(unknown + " in " + CIPHER_SUITES + ", which the JDK does not support"
					+ (suites.isEmpty() ? ". It offers its default cipher suites instead" : ""));
		}
	}

	private static SSLSocketFactory factory(MqttConnectionOptions options, @Nullable SSLSocketFactory configured,
			Consumer<String> ignored) throws MqttException {
		SocketFactory custom = options.getSocketFactory();
		SSLSocketFactory given = (custom instanceof SSLSocketFactory tls) ? tls : (custom != null) ? configured : null;
		Properties properties = options.getSSLProperties();
		if (properties != null) {
			// Paho's factory does not read clientAuthentication, which is for servers.
			List<String> unused = properties.stringPropertyNames()
				.stream()
				.filter((name) -> !name.equals(CIPHER_SUITES)
						&& (given != null || name.equals(SSLSocketFactoryFactory.CLIENTAUTH)))
				.sorted()
				.toList();
			if (!unused.isEmpty()) {
				ignored.accept(unused + " in setSSLProperties"
						+ ((given != null) ? ", since it has an SSL bundle or a socket factory" : ""));
			}
		}
		if (given != null) {
			return given;
		}
		if (properties != null) {
			SSLSocketFactoryFactory factories = new SSLSocketFactoryFactory();
			factories.initialize(properties, null);
			return factories.createSocketFactory(null);
		}
		return (SSLSocketFactory) SSLSocketFactory.getDefault();
	}

	/**
	 * A literal address is no server name (RFC 6066, section 3), and not every host name
	 * is one.
	 */
	private static List<SNIServerName> serverNames(String host) {
		if (host.indexOf(':') >= 0 || host.chars().allMatch((c) -> c == '.' || Character.isDigit(c))) {
			return List.of();
		}
		try {
			return List.of(new SNIHostName(host));
		}
		catch (IllegalArgumentException ex) {
			return List.of();
		}
	}

}
