package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import org.HdrHistogram.Histogram;

/**
 * Publishes at QoS 0 or 1 by the clock: a message is due at its time whether or not those
 * before it have been handled, and carries this time, not the one at which it left. So a
 * client that stands still is charged for every message that should have come meanwhile.
 * <p>
 * A bare socket that speaks MQTT 3.1.1, in which every answer to it has four bytes.
 */
final class PacedPublisher implements AutoCloseable {

	/** Written at once at most. */
	private static final int BATCH = 64;

	private static final long PAUSE_NANOS = 50_000;

	private static final long TIMEOUT_NANOS = 30_000_000_000L;

	private final Socket socket;

	private final OutputStream output;

	private final byte[] packet;

	private final int packetId;

	private final ByteBuffer batch;

	private int nextId;

	PacedPublisher(int port, Workload workload) throws IOException {
		this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
		this.socket.setTcpNoDelay(true);
		this.output = this.socket.getOutputStream();
		byte[] topic = workload.topics().get(0).getBytes(StandardCharsets.UTF_8);
		int length = 2 + topic.length + ((workload.qos() > 0) ? 2 : 0) + workload.payload().length;
		ByteBuffer packet = ByteBuffer.allocate(5 + length).put((byte) (0x30 | workload.qos() << 1));
		int rest = length;
		for (; rest > 127; rest >>>= 7) {
			packet.put((byte) (rest | 128));
		}
		packet.put((byte) rest).putShort((short) topic.length).put(topic);
		this.packetId = (workload.qos() > 0) ? packet.position() : -1;
		packet.position(packet.position() + ((workload.qos() > 0) ? 2 : 0)).put(workload.payload());
		this.packet = new byte[packet.position()];
		packet.flip().get(this.packet);
		this.batch = ByteBuffer.allocate(BATCH * this.packet.length);
		connect();
	}

	private void connect() throws IOException {
		this.output.write(new byte[] { 0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 1, 'p' });
		InputStream input = this.socket.getInputStream();
		if (input.readNBytes(4)[3] != 0) {
			throw new IOException("Mosquitto refuses the publisher");
		}
		Thread reader = new Thread(() -> {
			try (input) {
				input.transferTo(OutputStream.nullOutputStream());
			}
			catch (IOException ex) {
				// Closed
			}
		}, "paced-publisher-answers");
		reader.setDaemon(true);
		reader.start();
	}

	/**
	 * Publishes one message after the other in equal intervals.
	 * @param messages how many
	 * @param perSecond how many in a second
	 */
	void publish(int messages, double perSecond, Histogram lateness) throws IOException {
		double interval = 1e9 / perSecond;
		long start = System.nanoTime();
		for (int sent = 0; sent < messages;) {
			long wait = start + (long) (sent * interval) - System.nanoTime();
			if (wait > 0) {
				LockSupport.parkNanos(wait);
				continue;
			}
			int due = (int) Math.min(messages, (System.nanoTime() - start) / interval + 1);
			for (int end = Math.min(due, sent + BATCH); sent < end; sent++) {
				long time = start + (long) (sent * interval);
				lateness.recordValue(Math.max(0, System.nanoTime() - time));
				append(time);
			}
			flush();
		}
	}

	/**
	 * Publishes as fast as the messages are handled.
	 * @param messages how many
	 * @param ahead how many may be on their way
	 * @param handled tells how many have arrived
	 * @throws IOException if they do not arrive
	 */
	void flood(int messages, int ahead, LongSupplier handled) throws IOException {
		long end = System.nanoTime() + TIMEOUT_NANOS;
		for (int sent = 0; sent < messages;) {
			int room = (int) Math.min(BATCH, handled.getAsLong() + ahead - sent);
			if (room <= 0) {
				if (System.nanoTime() > end) {
					throw new IOException("Only " + handled.getAsLong() + " of " + sent + " messages have arrived");
				}
				LockSupport.parkNanos(PAUSE_NANOS);
				continue;
			}
			for (int next = Math.min(messages, sent + room); sent < next; sent++) {
				append(System.nanoTime());
			}
			flush();
		}
	}

	private void append(long time) {
		int start = this.batch.position();
		this.batch.put(this.packet).putLong(this.batch.position() - Long.BYTES, time);
		if (this.packetId >= 0) {
			this.nextId = this.nextId % 65535 + 1;
			this.batch.putShort(start + this.packetId, (short) this.nextId);
		}
	}

	private void flush() throws IOException {
		this.output.write(this.batch.array(), 0, this.batch.position());
		this.batch.clear();
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

}
