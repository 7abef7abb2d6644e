package io.gobridge.mqtt.transport;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.transport.socket.HostAddresses.SocketSource;
import io.gobridge.mqtt.transport.socket.ProxyException;
import io.gobridge.mqtt.transport.socket.ProxyServer;
import io.gobridge.mqtt.transport.socket.ProxySettings;
import io.gobridge.mqtt.transport.socket.TlsHandshake;
import io.gobridge.mqtt.transport.socket.Transport;
import io.gobridge.mqtt.transport.socket.Tunnel;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

/**
 * Opens the socket to the broker for one connection attempt, directly or through a proxy,
 * and adds TLS and WebSocket. Runs on the connection's reader.
 * <p>
 * Paho's network modules are not used. Its TLS module fails on an IPv6 literal, and
 * discards the parameters of the socket factory. Its WebSocket module ends the connection
 * on a ping or a fragmented message.
 */
final class SocketOpener {

	/**
	 * A read timeout for custom sockets. It lets the reader notice that the connection
	 * has ended, even if closing the socket hangs.
	 */
	private static final int CUSTOM_READ_TIMEOUT_MILLIS = 1000;

	private static final Duration INTERRUPT_INTERVAL = Duration.ofSeconds(1);

	private final String session;

	private final PahoConnection connection;

	private final BrokerAddress address;

	private final MqttConnectionOptions options;

	private final @Nullable SocketFactory custom;

	private final Thread reader = Thread.currentThread();

	private volatile boolean opening = true;

	SocketOpener(String session, PahoConnection connection, BrokerAddress address, MqttConnectionOptions options) {
		this.session = session;
		this.connection = connection;
		this.address = address;
		this.options = options;
		this.custom = options.getSocketFactory();
	}

	/**
	 * Opens the transport. On a failure, ends the connection attempt and returns
	 * {@code null}.
	 * @param ignored is told which TLS properties have no effect
	 */
	@Nullable Transport open(Consumer<String> ignored) {
		boolean inHandshake = false;
		try {
			this.connection.end().guard(this::interruptUntilReturned);
			Socket socket = openSocket();
			this.connection.reached(socket.getInetAddress());
			socket.setTcpNoDelay(true);
			// No read timeout is needed, since the whole attempt has the connect timeout.
			socket.setSoTimeout(0);
			if (this.address.tls()) {
				inHandshake = true;
				socket = TlsHandshake.run(socket, this.address, this.options,
						this.connection.request().sslSocketFactory(), this.connection.network().alpn(), ignored);
				inHandshake = false;
			}
			Transport transport = this.address.webSocket() ? Transport.webSocket(socket, this.address,
					this.options.getCustomWebSocketHeaders(), this.connection::nudgeWriter) : Transport.plain(socket);
			if (this.custom != null) {
				socket.setSoTimeout(CUSTOM_READ_TIMEOUT_MILLIS);
			}
			return transport;
		}
		catch (ProxyException ex) {
			this.connection.end().cut(Disconnections.atProxy(ex, this.session));
		}
		catch (IOException | MqttException | RuntimeException ex) {
			this.connection.attemptFailed(ex, inHandshake);
		}
		finally {
			this.opening = false;
		}
		return null;
	}

	/**
	 * Interrupts the reader of an ended attempt repeatedly, until {@link #open} returns.
	 * The interrupt is needed because closing the socket does not wake a reader that is
	 * blocked in a socket factory or a trust manager. The interrupt itself may block, so
	 * it runs on a separate thread.
	 */
	private void interruptUntilReturned() {
		ProcessTimer.after(INTERRUPT_INTERVAL, () -> {
			if (this.opening) {
				this.connection.end().closeAside(() -> {
					this.reader.interrupt();
					interruptUntilReturned();
				});
			}
		});
	}

	private Socket openSocket() throws IOException {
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
			socket = guarded(Objects.requireNonNullElseGet(this.custom, SocketFactory::getDefault).createSocket(),
					this.custom != null);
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
			// Use NO_PROXY, because a default socket would itself go through the JVM's
			// SOCKS proxy to reach our proxy.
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
			throw ConnectionFailure.PLAINTEXT_LOGIN.mark(new InvalidSettingException("url",
					"is not encrypted and would send the credentials in plain text to the proxy " + proxy,
					"Use an address with TLS (mqtts or wss). If the network is trusted, set "
							+ SessionSettings.prefix(this.session) + "allow-plaintext-credentials=true."));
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
			.connect(() -> guarded(sockets.createSocket(), plainFactory() != null), host, port,
					this.options.getConnectionTimeout());
	}

	/**
	 * Registers the socket to be closed when the connection is ended, even while the
	 * socket is still connecting. Closing the JDK's plain socket never blocks, and also
	 * ends TLS on top of it. Closing a custom socket may block, so that is done on a
	 * separate thread.
	 */
	private Socket guarded(Socket socket, boolean isCustom) throws IOException {
		ConnectionEnd end = this.connection.end();
		Closeable closing = (socket instanceof SSLSocket) ? () -> abort(socket) : socket;
		end.guard(isCustom ? () -> end.closeAside(closing) : socket);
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
