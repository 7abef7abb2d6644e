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
 * Opens the socket of one attempt as far as the broker's port: directly, or through a
 * proxy. Runs on the thread that connects.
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
	 * A socket with a proxy of its own can reach a name that is unknown here. For that,
	 * even a TLS factory is asked for the socket.
	 */
	private Socket byName(UnknownHostException unknown) throws IOException {
		Socket socket;
		try {
			socket = guarded(Objects.requireNonNullElseGet(this.custom, SocketFactory::getDefault).createSocket());
		}
		catch (SocketException ex) {
			// The factory makes no unconnected sockets.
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
			// A default socket would reach the proxy through the JVM's SOCKS proxy.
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

	/** Behind a proxy on another machine, even a loopback address crosses the network. */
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

	/** A TLS factory is used later, to put TLS on the open socket. */
	private @Nullable SocketFactory plainFactory() {
		return (this.address.tls() && this.custom instanceof SSLSocketFactory) ? null : this.custom;
	}

	private Socket connect(SocketSource sockets, String host, int port) throws IOException {
		return this.connection.addresses()
			.connect(() -> guarded(sockets.createSocket()), host, port, this.options.getConnectionTimeout());
	}

	/** Cutting the connection closes the socket, even while it is still connecting. */
	private Socket guarded(Socket socket) throws IOException {
		this.connection.end().guard((socket instanceof SSLSocket) ? () -> abort(socket) : socket);
		return socket;
	}

	/** With a linger time, closing a TLS socket would wait for a stalled writer. */
	private static void abort(Socket socket) throws IOException {
		try (socket) {
			socket.setSoLinger(true, 0);
		}
	}

}
