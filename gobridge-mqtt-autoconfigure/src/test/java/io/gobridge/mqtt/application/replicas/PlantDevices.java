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

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * Ten simulated devices in each {@link Plant}, each with its own connection. They take
 * turns to publish consecutive ids. An id determines the plant, the device, and the
 * reading's number within that plant.
 */
final class PlantDevices implements AutoCloseable {

	static final int PER_PLANT = 10;

	static final int COUNT = Plant.values().length * PER_PLANT;

	private static final int RATE = 200;

	private final List<TestClient> clients;

	private final List<CompletableFuture<?>> acknowledgements = new ArrayList<>();

	private final CompletableFuture<Void> load;

	private int next;

	private volatile boolean publishing = true;

	/**
	 * Begins to publish.
	 * @param limit supplies the id at which the devices pause, and is asked again when
	 * that id is reached
	 */
	PlantDevices(int port, IntSupplier limit) {
		this.clients = Stream.generate(() -> TestClient.connect(port)).limit(COUNT).toList();
		this.load = CompletableFuture.runAsync(() -> publish(limit), (task) -> new Thread(task, "devices").start());
	}

	static Plant plant(int id) {
		return Plant.values()[id % COUNT / PER_PLANT];
	}

	static int device(int id) {
		return id % PER_PLANT;
	}

	static int number(int id) {
		return id / COUNT * PER_PLANT + device(id);
	}

	private void publish(IntSupplier limit) {
		long interval = Duration.ofSeconds(1).dividedBy(RATE).toNanos();
		int allowed = 0;
		for (long due = System.nanoTime(); this.publishing; due += interval) {
			LockSupport.parkNanos(due - System.nanoTime());
			if (sent() < allowed) {
				send(1);
			}
			else {
				allowed = limit.getAsInt();
				due = System.nanoTime() + ((sent() < allowed) ? 0 : Duration.ofMillis(100).toNanos());
			}
		}
	}

	/**
	 * Publishes readings at once, even if the steady publishing has paused at its limit.
	 */
	synchronized void send(int count) {
		for (int i = 0; i < count; i++) {
			int id = this.next++;
			this.acknowledgements.add(this.clients.get(id % COUNT)
				.publishAsync(plant(id).topic(device(id)), 1, Integer.toString(id).getBytes(StandardCharsets.UTF_8),
						(none) -> {
						}));
		}
	}

	synchronized int sent() {
		return this.next;
	}

	/** Returns a reading number that no plant has published yet. */
	int nextNumber() {
		return (sent() / COUNT + 1) * PER_PLANT;
	}

	void continueFor(Duration time) {
		long target = sent() + time.toSeconds() * RATE;
		await("the readings of " + time).until(() -> sent() >= target);
	}

	/** Stops publishing, and fails unless the broker has accepted every reading. */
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
