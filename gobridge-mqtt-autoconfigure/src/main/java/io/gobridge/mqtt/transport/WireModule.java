package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.transport.socket.ProxyException;
import io.gobridge.mqtt.transport.socket.TlsHandshake;
import io.gobridge.mqtt.transport.socket.Transport;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.internal.TCPNetworkModule;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

/**
 * Paho's TCP module with TLS and WebSocket frames on top of it, and with streams that
 * show Paho no more than it needs.
 * <p>
 * Paho's own modules for TLS and WebSocket are not used. The first sends a literal
 * address as the server name, fails on an IPv6 literal, discards the parameters of the
 * socket factory, and does not close the socket when it stops, because half-closing a TLS
 * socket fails. The second ends on a ping or a fragmented message, loses its place when
 * there is a pause within a frame, and hands over one byte at a time through a pipe.
 */
final class WireModule extends TCPNetworkModule {

	/** How often a read returns without data, so that Paho can check its state. */
	private static final int READ_TIMEOUT_MILLIS = 1000;

	private final String session;

	private final PahoConnection connection;

	private final BrokerAddress address;

	private final MqttConnectionOptions options;

	private final InboundPackets packets;

	private final byte @Nullable [] connect;

	private @Nullable PacketInput input;

	private @Nullable PahoOutput output;

	WireModule(String session, PahoConnection connection, BrokerAddress address, MqttConnectionOptions options,
			InboundPackets packets, byte @Nullable [] connect) {
		super(SocketFactory.getDefault(), address.host(), address.port(), "");
		this.session = session;
		this.connection = connection;
		this.address = address;
		this.options = options;
		this.packets = packets;
		this.connect = connect;
	}

	/**
	 * Opens the socket. Called by Paho on a thread of its own, which ends with the
	 * CONNECT.
	 */
	@Override
	public void start() throws IOException, MqttException {
		this.connection.paho().onConnectThread((error) -> this.connection.attemptFailed(error, false));
		boolean tlsBegun = false;
		try {
			this.socket = new SocketOpener(this.session, this.connection, this.address, this.options).open();
			this.socket.setTcpNoDelay(true);
			// The attempt as a whole is bounded from outside.
			this.socket.setSoTimeout(0);
			Socket plain = this.socket;
			if (this.address.tls()) {
				tlsBegun = true;
				SSLSocket tls = TlsHandshake.run(plain, this.address, this.options,
						this.connection.request().sslSocketFactory(), this.connection.network().alpn());
				tlsBegun = false;
				this.socket = tls;
			}
			Transport transport = this.address.webSocket() ? Transport.webSocket(this.socket, this.address,
					this.options.getCustomWebSocketHeaders(), this.connection::nudgeWriter)
					: Transport.plain(this.socket);
			this.socket.setSoTimeout(READ_TIMEOUT_MILLIS);
			this.input = new PacketInput(transport.input(), this.connection, this.packets);
			this.output = new PahoOutput(this.connection, this.connect);
			this.connection.opened(transport);
		}
		catch (ProxyException ex) {
			this.connection.end().cut(Disconnections.atProxy(ex, this.session));
			throw ex;
		}
		catch (IOException | MqttException | RuntimeException ex) {
			this.connection.attemptFailed(ex, tlsBegun);
			throw ex;
		}
	}

	@Override
	public InputStream getInputStream() throws IOException {
		return opened(this.input);
	}

	@Override
	public OutputStream getOutputStream() throws IOException {
		return opened(this.output);
	}

	/**
	 * Called by Paho when it gives up, for whatever reason. Nothing is written and
	 * nothing is waited for, unlike in what this overrides.
	 */
	@Override
	public void stop() {
		// Normally this follows our own end; otherwise it ends what Paho left behind.
		this.connection.lost(new IOException("The client library ended the connection"));
	}

	@Override
	public String getServerURI() {
		return this.address.uri();
	}

	private static <T> T opened(@Nullable T stream) throws IOException {
		if (stream == null) {
			throw new IOException("The socket is not open");
		}
		return stream;
	}

}
