package io.gobridge.mqtt.autoconfigure.ssl;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Creates the TLS sockets of a bundle with the protocols and ciphers from its options:
 * the SSL context of a bundle only has its keys.
 */
public final class BundleSocketFactory extends SSLSocketFactory {

	private final SSLSocketFactory delegate;

	private final String @Nullable [] protocols;

	private final String @Nullable [] ciphers;

	/**
	 * Creates a factory.
	 * @param bundle the bundle
	 * @param name its name, or {@code null} if it has none
	 * @throws InvalidSettingException if its options name something that this Java does
	 * not support
	 */
	public BundleSocketFactory(SslBundle bundle, @Nullable String name) {
		SSLContext context = bundle.createSslContext();
		this.delegate = context.getSocketFactory();
		SslOptions options = bundle.getOptions();
		this.protocols = options.getEnabledProtocols();
		this.ciphers = options.getCiphers();
		SSLParameters supported = context.getSupportedSSLParameters();
		check(name, "enabled-protocols", this.protocols, supported.getProtocols());
		check(name, "ciphers", this.ciphers, supported.getCipherSuites());
	}

	/** Checked in advance: a socket would reject them at every attempt. */
	private static void check(@Nullable String name, String option, String @Nullable [] values, String[] supported) {
		List<String> known = List.of(supported);
		for (String value : (values != null) ? values : new String[0]) {
			if (!known.contains(value)) {
				throw new InvalidSettingException("ssl.bundle",
						"is " + ((name != null) ? "'" + name + "'" : "a bundle") + ", whose options." + option
								+ " has '" + value + "', which this Java does not have",
						"Correct spring.ssl.bundle.*." + ((name != null) ? name : "*") + ".options." + option
								+ "; there are " + known + ".");
			}
		}
	}

	private Socket withOptions(Socket socket) {
		SSLSocket tls = (SSLSocket) socket;
		if (this.protocols != null) {
			tls.setEnabledProtocols(this.protocols);
		}
		if (this.ciphers != null) {
			tls.setEnabledCipherSuites(this.ciphers);
		}
		return tls;
	}

	@Override
	public String[] getDefaultCipherSuites() {
		return (this.ciphers != null) ? this.ciphers.clone() : this.delegate.getDefaultCipherSuites();
	}

	@Override
	public String[] getSupportedCipherSuites() {
		return this.delegate.getSupportedCipherSuites();
	}

	@Override
	public Socket createSocket() throws IOException {
		return withOptions(this.delegate.createSocket());
	}

	@Override
	public Socket createSocket(Socket socket, String host, int port, boolean autoClose) throws IOException {
		return withOptions(this.delegate.createSocket(socket, host, port, autoClose));
	}

	@Override
	public Socket createSocket(String host, int port) throws IOException {
		return withOptions(this.delegate.createSocket(host, port));
	}

	@Override
	public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
		return withOptions(this.delegate.createSocket(host, port, localHost, localPort));
	}

	@Override
	public Socket createSocket(InetAddress host, int port) throws IOException {
		return withOptions(this.delegate.createSocket(host, port));
	}

	@Override
	public Socket createSocket(InetAddress address, int port, InetAddress localAddress, int localPort)
			throws IOException {
		return withOptions(this.delegate.createSocket(address, port, localAddress, localPort));
	}

}
