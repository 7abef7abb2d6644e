package io.gobridge.mqtt.benchmarks;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Publishes numbered readings and alarms, and counts the broker's PUBACKs. It is a bare
 * socket speaking MQTT 3.1.1, so it shares no code with a measured client. Not
 * thread-safe.
 */
final class ReadingPublisher implements AutoCloseable {

	static final int PAYLOAD_SIZE = 128;

	private final Socket socket;

	private final DataOutputStream output;

	private final AtomicLong confirmed = new AtomicLong();

	private int payloadSize = PAYLOAD_SIZE;

	private long sent;

	ReadingPublisher(int port) throws IOException {
		this(port, "p");
	}

	/**
	 * Connects with a client identifier, which must be short and ASCII to fit the
	 * hand-written CONNECT packet.
	 */
	ReadingPublisher(int port, String clientId) throws IOException {
		this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
		this.socket.setTcpNoDelay(true);
		this.output = new DataOutputStream(new BufferedOutputStream(this.socket.getOutputStream(), 32 * 1024));
		this.output.write(new byte[] { 0x10, (byte) (12 + clientId.length()), 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0 });
		this.output.writeUTF(clientId);
		flush();
		DataInputStream input = new DataInputStream(new BufferedInputStream(this.socket.getInputStream()));
		if (input.readInt() != 0x20020000) {
			throw new IOException("Mosquitto refuses the publisher");
		}
		Thread reader = new Thread(() -> countConfirmations(input), "publisher-confirmations");
		reader.setDaemon(true);
		reader.start();
	}

	private void countConfirmations(DataInputStream input) {
		try {
			while (input.readInt() >>> 16 == 0x4002) {
				this.confirmed.incrementAndGet();
			}
		}
		catch (IOException ex) {
			// The socket is closed. If PUBACKs are still missing, awaitConfirmations
			// fails.
		}
	}

	/** Sets the bytes to which later readings are padded. */
	void padTo(int payloadSize) {
		this.payloadSize = payloadSize;
	}

	private byte[] payload(long id) {
		return payload(id, "");
	}

	private byte[] payload(long id, String further) {
		String json = "{\"id\": " + id + ", \"celsius\": " + Workload.CELSIUS + further + "}";
		byte[] payload = Arrays.copyOf(json.getBytes(StandardCharsets.US_ASCII),
				Math.max(json.length(), this.payloadSize));
		Arrays.fill(payload, json.length(), payload.length, (byte) ' ');
		return payload;
	}

	void reading(Ingest ingest, long id) throws IOException {
		publish(ingest.topic(id), 1, payload(id));
	}

	void reading(String topic, long id) throws IOException {
		publish(topic, 1, payload(id));
	}

	void reading(Fleet fleet, long id) throws IOException {
		publish(fleet.topic(id), fleet.qos(), payload(id));
	}

	void reading(KeyedTraffic traffic, long message, long id) throws IOException {
		publish(traffic.topic(message), 1, payload(id, ", \"key\": \"" + traffic.value(message) + "\""));
	}

	/** Publishes an alarm that carries its {@link System#nanoTime() time}. */
	void alarm(long time) throws IOException {
		publish("alarms/fire", 1, Long.toString(time).getBytes(StandardCharsets.US_ASCII));
	}

	private void publish(String topic, int qos, byte[] payload) throws IOException {
		this.output.write(0x30 | qos << 1);
		int rest = 2 + topic.length() + 2 * qos + payload.length;
		for (; rest > 127; rest >>>= 7) {
			this.output.write(rest | 128);
		}
		this.output.write(rest);
		this.output.writeUTF(topic);
		if (qos > 0) {
			this.output.writeShort((int) (this.sent++ % 65535 + 1));
		}
		this.output.write(payload);
	}

	/**
	 * Publishes readings 1 to {@code messages} as fast as they are handled.
	 * @param ahead how many readings may be published but not yet handled
	 * @param handled tells how many readings have been handled
	 */
	void flood(Fleet fleet, int messages, int ahead, LongSupplier handled) throws IOException, TimeoutException {
		flood((id) -> reading(fleet, id), messages, ahead, handled);
	}

	void flood(Source source, int messages, int ahead, LongSupplier handled) throws IOException, TimeoutException {
		flood(source, messages, messages, ahead, handled);
	}

	/**
	 * Like {@link #flood}, but stays ahead to the end, and returns how many readings it
	 * has published. The last of the {@code messages} thus find further readings that
	 * fill their batches.
	 */
	int floodBeyond(Fleet fleet, int messages, int ahead, LongSupplier handled) throws IOException, TimeoutException {
		return flood((id) -> reading(fleet, id), messages, Integer.MAX_VALUE, ahead, handled);
	}

	private int flood(Source source, int messages, int most, int ahead, LongSupplier handled)
			throws IOException, TimeoutException {
		long end = System.nanoTime() + Track.TIMEOUT.toNanos();
		int id = 0;
		for (long done = 0; done < messages; done = handled.getAsLong()) {
			if (System.nanoTime() > end) {
				throw new TimeoutException("Only " + done + " of " + messages + " messages were handled");
			}
			while (id < Math.min(most, done + ahead)) {
				source.publish(++id);
			}
			flush();
			LockSupport.parkNanos(2_000_000);
		}
		return id;
	}

	void flush() throws IOException {
		this.output.flush();
	}

	/** Returns once the broker has confirmed everything published so far. */
	void awaitConfirmations() throws Exception {
		flush();
		Await.until("the broker's confirmations", () -> this.confirmed.get() == this.sent);
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

	/** Publishes the reading with the given id. */
	interface Source {

		void publish(long id) throws IOException;

	}

}
