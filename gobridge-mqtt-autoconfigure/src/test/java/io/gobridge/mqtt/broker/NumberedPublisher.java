package io.gobridge.mqtt.broker;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

/**
 * Publishes numbers, each until the broker has taken it over, through any number of
 * restarts of the broker. Even numbers go at QoS 1 and odd ones at QoS 2.
 */
public final class NumberedPublisher implements AutoCloseable {

	/** Mosquitto ends a connection that has more on it. */
	private static final int UNDER_WAY = 20;

	private final int port;

	private final String topic;

	private final int maximumQos;

	private final Set<Integer> open = new ConcurrentSkipListSet<>();

	private final Thread thread = new Thread(this::publish, "numbered-publisher");

	private volatile @Nullable Throwable lastFailure;

	/**
	 * Prepares to publish the numbers from 1.
	 * @param port the port of the broker on loopback
	 * @param topic the topic name
	 * @param count how many numbers
	 * @param maximumQos the highest QoS that the broker takes
	 */
	public NumberedPublisher(int port, String topic, int count, int maximumQos) {
		this.maximumQos = maximumQos;
		this.port = port;
		this.topic = topic;
		IntStream.rangeClosed(1, count).forEach(this.open::add);
		this.thread.setDaemon(true);
		this.thread.setUncaughtExceptionHandler((ended, failure) -> this.lastFailure = failure);
	}

	public static int qos(int number) {
		return 1 + number % 2;
	}

	public void start() {
		this.thread.start();
	}

	/** Whether the broker has taken all numbers over. */
	public boolean isFinished() {
		return this.open.isEmpty();
	}

	/** Whether it has ended before that. */
	public boolean hasFailed() {
		return this.thread.getState() == Thread.State.TERMINATED && !isFinished();
	}

	private void publish() {
		while (!isFinished() && !Thread.currentThread().isInterrupted()) {
			try (PlainClient client = PlainClient.connect(this.port)) {
				publish(client);
			}
			catch (IllegalStateException ex) {
				// The broker is down, for now.
				this.lastFailure = ex;
				LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
			}
		}
	}

	/** A publish that is never answered ends the connection like one that fails. */
	private void publish(PlainClient client) {
		Queue<CompletableFuture<?>> underWay = new ArrayDeque<>();
		for (int number : this.open) {
			if (underWay.size() == UNDER_WAY) {
				TestClient.await(underWay.remove(), "acknowledgement of PUBLISH");
			}
			int qos = Math.min(qos(number), this.maximumQos);
			underWay.add(client.publishAsync(this.topic, qos, Integer.toString(number), false)
				.thenRun(() -> this.open.remove(number)));
		}
		underWay.forEach((answer) -> TestClient.await(answer, "acknowledgement of PUBLISH"));
	}

	@Override
	public void close() {
		this.thread.interrupt();
	}

	@Override
	public String toString() {
		Throwable failure = this.lastFailure;
		return "%d unconfirmed, thread %s, last failure %s".formatted(this.open.size(), this.thread.getState(),
				(failure != null) ? failure + ", caused by " + failure.getCause() : "none");
	}

}
