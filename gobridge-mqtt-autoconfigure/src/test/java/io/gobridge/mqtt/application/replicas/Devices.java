package io.gobridge.mqtt.application.replicas;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.TestClient;

import org.springframework.dao.DataAccessException;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * Simulated devices that take turns to publish numbered readings during an {@link Event}.
 * A mark is a message on the topic {@code marks}, whose handler needs no database.
 */
final class Devices implements AutoCloseable {

	/**
	 * The usual number of devices. It is odd, so that each device reaches both members of
	 * a shared subscription.
	 */
	static final int COUNT = 7;

	/**
	 * A number of messages that is well within the 1,000 that Mosquitto and HiveMQ CE
	 * queue.
	 */
	static final int WITHIN_QUEUE = 600;

	private static final int RATE = 200;

	final int count;

	private final int rate;

	private final List<TestClient> clients;

	private final int qos0Devices;

	private final List<CompletableFuture<?>> acknowledgements = new ArrayList<>();

	private final CompletableFuture<Void> load;

	private volatile int next;

	private volatile boolean publishing = true;

	/**
	 * Begins to publish.
	 * @param first the number of the first reading
	 * @param limit supplies the reading number at which the devices pause, and is asked
	 * again when that number is reached
	 */
	Devices(int port, int first, int qos0Devices, IntSupplier limit) {
		this(List.of(TestClient.connect(port)), COUNT, RATE, first, qos0Devices, limit);
	}

	private Devices(List<TestClient> clients, int count, int rate, int first, int qos0Devices, IntSupplier limit) {
		this.clients = clients;
		this.count = count;
		this.rate = rate;
		this.next = first;
		this.qos0Devices = qos0Devices;
		this.load = CompletableFuture.runAsync(() -> publish(limit), (task) -> new Thread(task, "devices").start());
	}

	/**
	 * Starts devices that never wait for the service, and keep their readings while the
	 * broker is down.
	 * @param gateways the number of connections that the devices share. Their topics are
	 * {@code readings/<gateway>/<device>}
	 * @param rate the readings a second of all devices together
	 * @param first the number of the first reading
	 */
	static Devices unceasing(int port, int gateways, int count, int rate, int first) {
		return onGateways(port, gateways, count, rate, first, () -> Integer.MAX_VALUE);
	}

	/**
	 * Like {@link #unceasing}, but the devices pause at the number that a limit supplies.
	 */
	static Devices onGateways(int port, int gateways, int count, int rate, int first, IntSupplier limit) {
		List<TestClient> clients = Stream.generate(() -> TestClient.reconnecting(port)).limit(gateways).toList();
		return new Devices(clients, count, rate, first, 0, limit);
	}

	private void publish(IntSupplier limit) {
		long interval = Duration.ofSeconds(1).dividedBy(this.rate).toNanos();
		int allowed = 0;
		for (long due = System.nanoTime(); this.publishing; due += interval) {
			LockSupport.parkNanos(due - System.nanoTime());
			if (this.next < allowed) {
				send(1);
			}
			else {
				allowed = ask(limit);
				due = System.nanoTime() + ((this.next < allowed) ? 0 : Duration.ofMillis(100).toNanos());
			}
		}
	}

	private static int ask(IntSupplier limit) {
		try {
			return limit.getAsInt();
		}
		catch (DataAccessException ex) {
			// The limit is read from the database, so the devices pause while that is
			// down.
			return 0;
		}
	}

	/** The number of the next reading. */
	int next() {
		return this.next;
	}

	/**
	 * Publishes readings at once, even if the steady publishing has paused at its limit.
	 */
	synchronized void send(int count) {
		for (int i = 0; i < count; i++) {
			int device = this.next % this.count;
			sendReading(device, this.next, (device < this.qos0Devices) ? 0 : 1);
			this.next++;
		}
	}

	/**
	 * Publishes a reading that halts the process. It has QoS 0, so the inbox gets one
	 * copy: at QoS 1, a crash before the acknowledgement makes the broker send a second.
	 */
	synchronized void sendFatal() {
		sendReading(COUNT - 1, MeteringApplication.FATAL, 0);
	}

	/** Publishes a message of the given size on the topic {@code marks}. */
	synchronized void sendLarge(int size) {
		send(0, "marks", 1, "x".repeat(size));
	}

	/** Publishes a reading whose payload no route can convert. */
	synchronized void sendUnreadable() {
		send(0, "readings/0", 1, "unreadable");
	}

	private void sendReading(int device, int number, int qos) {
		String gateway = (this.clients.size() > 1) ? device % this.clients.size() + "/" : "";
		send(device, "readings/" + gateway + device, qos, "{\"device\":%d,\"number\":%d}".formatted(device, number));
	}

	/**
	 * Publishes a mark and returns its payload. Its arrival shows that the earlier
	 * readings have reached the inbox.
	 */
	synchronized String mark() {
		String mark = "before " + this.next + ".";
		send(0, "marks", 1, mark);
		return mark;
	}

	private void send(int device, String topic, int qos, String payload) {
		TestClient client = this.clients.get(device % this.clients.size());
		this.acknowledgements.add(client.publishAsync(topic, qos, payload.getBytes(StandardCharsets.UTF_8), (none) -> {
		}));
	}

	/**
	 * At full {@link EventSize}, waits until the given time's worth of readings is
	 * published. Otherwise returns at once.
	 */
	void continueFor(Duration time) {
		if (EventSize.FULL) {
			awaitReadingsOf(time);
		}
	}

	/** Waits until the given time's worth of readings is published. */
	void awaitReadingsOf(Duration time) {
		long target = this.next + time.toSeconds() * this.rate;
		await("the readings of " + time).until(() -> !this.publishing || this.next >= target);
	}

	/**
	 * Stops the steady publishing, and fails unless the broker has accepted every
	 * message.
	 */
	void finish() {
		this.publishing = false;
		this.load.join();
		this.acknowledgements.forEach(CompletableFuture::join);
	}

	@Override
	public void close() {
		this.publishing = false;
		this.clients.forEach(TestClient::close);
	}

}
