package io.gobridge.mqtt.broker;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * One connection through a {@link TcpTap}: a pair of sockets and a thread for each
 * direction.
 */
final class TappedConnection {

	private static final int RECORD_LIMIT = 4 * 1024 * 1024;

	/** One segment on loopback. A smaller socket buffer can stall TCP. */
	private static final int NARROW_BUFFER = 64 * 1024;

	private final TcpTap tap;

	private final Socket client;

	private final Socket broker;

	private final Noise.@Nullable Line line;

	private final Map<TcpTap.Direction, ByteArrayOutputStream> records = new EnumMap<>(TcpTap.Direction.class);

	private volatile boolean abandoned;

	TappedConnection(TcpTap tap, Socket client, Socket broker, Noise.@Nullable Line line) throws IOException {
		this.tap = tap;
		this.client = client;
		this.broker = broker;
		this.line = line;
		client.setTcpNoDelay(true);
		broker.setTcpNoDelay(true);
		this.records.put(TcpTap.Direction.TO_BROKER, new ByteArrayOutputStream());
		this.records.put(TcpTap.Direction.TO_CLIENT, new ByteArrayOutputStream());
	}

	void start() {
		start(this.client, this.broker, TcpTap.Direction.TO_BROKER);
		start(this.broker, this.client, TcpTap.Direction.TO_CLIENT);
	}

	private void start(Socket from, Socket to, TcpTap.Direction direction) {
		Thread pump = new Thread(() -> pump(from, to, direction), "tcp-tap-" + this.client.getPort() + "-" + direction);
		pump.setDaemon(true);
		pump.start();
	}

	boolean isOpen() {
		return !this.client.isClosed();
	}

	void close() {
		close(this.client);
		close(this.broker);
	}

	void abandon() {
		this.abandoned = true;
		close(this.broker);
	}

	/** Forwards what is recorded, and leaves the close to the broker that has read it. */
	void endBehindRecord() {
		try {
			this.client.shutdownInput();
		}
		catch (IOException ex) {
			// It has ended already.
		}
	}

	byte[] recorded(TcpTap.Direction direction) {
		return record(direction).toByteArray();
	}

	List<ReceivedPacket> packets(TcpTap.Direction direction) {
		List<ReceivedPacket> packets = new ArrayList<>();
		byte[] bytes = recorded(direction);
		new Framer().accept(bytes, bytes.length, packets::add);
		return packets;
	}

	private ByteArrayOutputStream record(TcpTap.Direction direction) {
		return Objects.requireNonNull(this.records.get(direction));
	}

	private void pump(Socket from, Socket to, TcpTap.Direction direction) {
		ByteArrayOutputStream record = record(direction);
		byte[] buffer = new byte[16 * 1024];
		try (OutputStream out = new ShapedOutput(this.tap, direction, to.getOutputStream())) {
			InputStream in = from.getInputStream();
			Bandwidth bandwidth = this.tap.bandwidth(direction);
			int length;
			while ((length = in.read(buffer, 0, bandwidth.segment(buffer.length))) >= 0) {
				if (bandwidth.isLimited()) {
					from.setReceiveBufferSize(NARROW_BUFFER);
					to.setSendBufferSize(NARROW_BUFFER);
				}
				if (this.tap.isRecording()) {
					record.write(buffer, 0, Math.min(length, RECORD_LIMIT - record.size()));
				}
				LockSupport.parkNanos(this.tap.delay().toNanos());
				this.tap.gate(direction).pass();
				if (this.line != null) {
					this.line.forward(direction, buffer, length, out);
				}
				else if (!this.tap.drops(direction)) {
					out.write(buffer, 0, length);
				}
			}
			out.flush();
			this.tap.gate(direction).pass();
			if (direction == TcpTap.Direction.TO_BROKER) {
				// The client may still read, and the broker has yet to read what it was
				// sent last: a socket that is closed with something unread throws that
				// away.
				to.shutdownOutput();
				return;
			}
		}
		catch (IOException ex) {
			// One side is gone; the other one learns it by the close below.
		}
		// A held direction holds its end too: stalled means that nothing gets through.
		this.tap.gate(direction).pass();
		if (!this.abandoned) {
			close();
		}
	}

	private static void close(Socket socket) {
		try {
			socket.close();
		}
		catch (IOException ex) {
			// It is as closed as it gets.
		}
	}

}
