package io.gobridge.mqtt.transport.socket;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Map;

import io.gobridge.mqtt.session.BrokerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of MQTT over an open socket: decrypted and out of their WebSocket frames.
 *
 * @param input where the reader reads. A read may time out, and can then be repeated
 * @param output where the writer, and nobody else, writes. Flushing it also sends what
 * the transport itself has to say
 * @param outputEnd closed by the writer, to tell the peer that nothing more will be sent
 */
public record Transport(InputStream input, OutputStream output, Closeable outputEnd) {

	/** MQTT directly in a TCP or TLS socket. */
	public static Transport plain(Socket socket) throws IOException {
		return new Transport(socket.getInputStream(), socket.getOutputStream(), socket::shutdownOutput);
	}

	/**
	 * MQTT in WebSocket frames (MQTT 5, section 6; RFC 6455). Does the opening handshake.
	 * @param headers custom headers of the handshake
	 * @param wakeWriter makes the writer flush the output
	 * @throws IOException if the server does not speak MQTT over WebSocket
	 */
	public static Transport webSocket(Socket socket, BrokerAddress address, @Nullable Map<String, String> headers,
			Runnable wakeWriter) throws IOException {
		WebSocketHandshake handshake = new WebSocketHandshake(address, (headers != null) ? headers : Map.of());
		handshake.run(socket.getInputStream(), socket.getOutputStream());
		WebSocketOutput output = new WebSocketOutput(socket.getOutputStream());
		WebSocketInput input = new WebSocketInput(socket.getInputStream(), (payload) -> {
			output.pong(payload);
			wakeWriter.run();
		});
		return new Transport(input, output, output::end);
	}

}
