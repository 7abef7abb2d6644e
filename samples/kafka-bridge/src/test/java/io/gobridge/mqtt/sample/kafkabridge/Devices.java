package io.gobridge.mqtt.sample.kafkabridge;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Fifty devices that publish 200 readings a second in all, at QoS 1. It is a bare socket
 * speaking MQTT 3.1.1, and shares no code with the bridge.
 */
final class Devices implements AutoCloseable {

	private static final int RATE = 200;

	private static final int COUNT = 50;

	private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

	private final AtomicInteger sent = new AtomicInteger();

	private final AtomicInteger confirmed = new AtomicInteger();

	private final Socket socket;

	Devices(int port) throws IOException {
		this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
		this.socket.setTcpNoDelay(true);
		this.socket.getOutputStream().write(new byte[] { 0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 1, 'p' });
		DataInputStream input = new DataInputStream(this.socket.getInputStream());
		assertThat(input.readInt()).as("CONNACK").isEqualTo(0x20020000);
		new Thread(() -> countConfirmations(input), "confirmations").start();
		this.clock.scheduleAtFixedRate(this::publishNext, 0, 1000 / RATE, TimeUnit.MILLISECONDS);
	}

	/**
	 * Returns the reading with this index. Each device numbers its readings 1, 0, 3, 2
	 * and so on, to expose wrong de-duplication: keeping only rising numbers would lose
	 * half of them, and ignoring the device nearly all.
	 */
	private static Reading reading(int index) {
		return new Reading("sensors/" + index % COUNT, (index / COUNT) ^ 1);
	}

	private void publishNext() {
		int index = this.sent.getAndIncrement();
		Reading reading = reading(index);
		try {
			ByteArrayOutputStream bytes = new ByteArrayOutputStream();
			DataOutputStream packet = new DataOutputStream(bytes);
			String payload = "{\"number\":" + reading.number() + ",\"celsius\":21.5}";
			packet.write(new byte[] { 0x32, (byte) (4 + reading.device().length() + payload.length()) });
			packet.writeUTF(reading.device());
			packet.writeShort(index % 65535 + 1);
			packet.writeBytes(payload);
			bytes.writeTo(this.socket.getOutputStream());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void countConfirmations(DataInputStream input) {
		try {
			while (input.readInt() >>> 16 == 0x4002) {
				this.confirmed.incrementAndGet();
			}
		}
		catch (IOException ex) {
			// The socket is closed. If PUBACKs are still missing, the next wait fails.
		}
	}

	int confirmed() {
		return this.confirmed.get();
	}

	/**
	 * Lets the devices publish for the given time, and returns when the broker has
	 * acknowledged those readings.
	 */
	void publishFor(Duration time) {
		long goal = this.sent.get() + RATE * time.toSeconds();
		await().atMost(time.plus(Child.PATIENCE)).until(() -> confirmed() >= goal);
	}

	/**
	 * Ends the publishing, and returns all readings once the broker has confirmed them.
	 */
	List<Reading> finish() {
		this.clock.shutdown();
		await().atMost(Child.PATIENCE).until(() -> this.clock.isTerminated() && confirmed() == this.sent.get());
		return IntStream.range(0, confirmed()).mapToObj(Devices::reading).toList();
	}

	@Override
	public void close() throws IOException {
		this.clock.shutdownNow();
		this.socket.close();
	}

	record Reading(String device, long number) {

	}

}
