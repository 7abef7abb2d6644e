package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.transport.socket.HostAddresses.SocketSource;
import io.gobridge.mqtt.transport.socket.ProxyException;
import io.gobridge.mqtt.transport.socket.ProxyServer;
import io.gobridge.mqtt.transport.socket.ProxySettings;
import io.gobridge.mqtt.transport.socket.Tunnel;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.jspecify.annotations.Nullable;

/**
 * Opens the socket to the broker for one connection attempt, directly or through a proxy.
 * TLS and WebSocket are added later. Runs on the thread that connects.
 */
final class SocketOpener {

	private final String session;

	private final PahoConnection connection;

	private final BrokerAddress address;

	private final MqttConnectionOptions options;

	private final @Nullable SocketFactory custom;

	SocketOpener(String session, PahoConnection connection, BrokerAddress address, MqttConnectionOptions options) {
		this.session = session;
		this.connection = connection;
		this.address = address;
		this.options = options;
		this.custom = options.getSocketFactory();
	}

	Socket open() throws IOException {
		ProxySettings proxy = this.connection.network().proxy();
		Tunnel tunnel = (proxy != null) ? proxy.select(this.address) : null;
		return (tunnel != null) ? through(tunnel) : direct();
	}

	private Socket direct() throws IOException {
		SocketFactory factory = Objects.requireNonNullElseGet(plainFactory(), SocketFactory::getDefault);
		try {
			return connect(factory::createSocket, this.address.host(), this.address.port());
		}
		catch (UnknownHostException ex) {
			return byName(ex);
		}
	}

	/**
	 * Connects by the unresolved host name after the local lookup has failed, since a
	 * socket with its own proxy may still reach the host. The custom socket factory is
	 * used even if it is a TLS factory, as it may supply that proxy.
	 */
	private Socket byName(UnknownHostException unknown) throws IOException {
		Socket socket;
		try {
			socket = guarded(Objects.requireNonNullElseGet(this.custom, SocketFactory::getDefault).createSocket());
		}
		catch (SocketException ex) {
			// The factory does not support unconnected sockets, so report the unknown
			// host.
			unknown.addSuppressed(ex);
			throw unknown;
		}
		try {
			socket.connect(InetSocketAddress.createUnresolved(this.address.host(), this.address.port()),
					(int) Math.min(TimeUnit.SECONDS.toMillis(this.options.getConnectionTimeout()), Integer.MAX_VALUE));
			return socket;
		}
		catch (UnknownHostException ex) {
			throw unknown;
		}
	}

	private Socket through(Tunnel tunnel) throws IOException {
		ProxyServer proxy = tunnel.proxy();
		checkSafeForCredentials(proxy);
		SocketFactory factory = plainFactory();
		this.connection.dialsProxy(proxy);
		try {
			// NO_PROXY, because a default socket would reach our proxy through the JVM's
			// SOCKS proxy.
			Socket socket = connect((factory != null) ? factory::createSocket : () -> new Socket(Proxy.NO_PROXY),
					proxy.host(), proxy.port());
			tunnel.open(socket.getInputStream(), socket.getOutputStream());
			this.connection.tunnelOpened();
			return socket;
		}
		catch (IOException ex) {
			throw (ex instanceof ProxyException) ? ex : ProxyException.unreachable(proxy, ex);
		}
	}

	/**
	 * Refuses to send MQTT credentials unencrypted to a proxy on another machine. They
	 * would cross the network even if the broker has a loopback address.
	 */
	private void checkSafeForCredentials(ProxyServer proxy) {
		boolean credentials = this.options.getUserName() != null || this.options.getPassword() != null;
		if (credentials && !this.address.tls() && !this.connection.request().allowPlaintextCredentials()
				&& !new BrokerAddress(false, false, proxy.host(), proxy.port(), "").isLoopback()) {
			throw new InvalidSettingException("url",
					"is not encrypted and would send the credentials in plain text to the proxy " + proxy,
					"Use an address with TLS (mqtts or wss). If the network is trusted, set "
							+ SessionSettings.prefix(this.session) + "allow-plaintext-credentials=true.");
		}
	}

	/**
	 * Returns the custom factory for the plain socket, or {@code null} for the default. A
	 * custom TLS factory is not used here, but later, to put TLS on the open socket.
	 */
	private @Nullable SocketFactory plainFactory() {
		return (this.address.tls() && this.custom instanceof SSLSocketFactory) ? null : this.custom;
	}

	private Socket connect(SocketSource sockets, String host, int port) throws IOException {
		return this.connection.addresses()
			.connect(() -> guarded(sockets.createSocket()), host, port, this.options.getConnectionTimeout());
	}

	/**
	 * Registers the socket to be closed when the connection is ended, even while the
	 * socket is still connecting.
	 */
	private Socket guarded(Socket socket) throws IOException {
		this.connection.end().guard((socket instanceof SSLSocket) ? () -> abort(socket) : socket);
		return socket;
	}

	/**
	 * Closes a TLS socket with a linger time of zero. A normal close would wait for a
	 * thread that is stalled in a write.
	 */
	private static void abort(Socket socket) throws IOException {
		try (socket) {
			socket.setSoLinger(true, 0);
		}
	}

}
