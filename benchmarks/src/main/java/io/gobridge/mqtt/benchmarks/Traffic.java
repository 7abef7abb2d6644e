package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes the same readings at a fixed rate to several brokers, from a thread of its
 * own. It adds ten alarm messages a second, which carry their send time for measuring
 * latency.
 */
final class Traffic {

	private static final int ALARMS_PER_SECOND = 10;

	/**
	 * The longest delay that the publisher makes up for. Catching up on more would be a
	 * burst, which could overflow a broker's queue through no fault of the measured
	 * client.
	 */
	private static final long MAX_LAG_NANOS = 50_000_000;

	private static final long MIN_PAUSE_NANOS = 2_000_000;

	private final List<ReadingPublisher> publishers;

	private final Fleet fleet;

	private final int perSecond;

	private final long firstId;

	private final long maxLagNanos;

	private final Instant start = Instant.now();

	private final long startNanos = System.nanoTime();

	private final List<Long> alarms = new ArrayList<>();

	private final FutureTask<Void> task = new FutureTask<>(this::publish);

	private volatile long limit;

	private long sent;

	private Traffic(List<Deployment> deployments, Fleet fleet, int perSecond, long firstId, long readings,
			long maxLagNanos) {
		this.maxLagNanos = maxLagNanos;
		this.publishers = deployments.stream().map(Deployment::publisher).toList();
		this.fleet = fleet;
		this.perSecond = perSecond;
		this.firstId = firstId;
		this.limit = readings;
	}

	static Traffic start(List<Deployment> deployments, Fleet fleet, int perSecond, long firstId, long readings) {
		return new Traffic(deployments, fleet, perSecond, firstId, readings, MAX_LAG_NANOS).launch();
	}

	/**
	 * Starts traffic that catches up after any delay, so that latency can be measured
	 * from each reading's scheduled time.
	 */
	static Traffic startOnSchedule(List<Deployment> deployments, Fleet fleet, int perSecond, long readings) {
		return new Traffic(deployments, fleet, perSecond, 1, readings, Await.TIMEOUT.toNanos()).launch();
	}

	private Traffic launch() {
		Thread thread = new Thread(this.task, "traffic");
		thread.setDaemon(true);
		thread.start();
		return this;
	}

	private Void publish() throws Exception {
		long due = this.startNanos;
		while (this.sent < this.limit) {
			long now = System.nanoTime();
			due = Math.max(due, now - this.maxLagNanos);
			for (; due <= now && this.sent < this.limit; due += 1_000_000_000L / this.perSecond) {
				next();
			}
			for (ReadingPublisher publisher : this.publishers) {
				publisher.flush();
			}
			LockSupport.parkNanos(Math.max(MIN_PAUSE_NANOS, due - System.nanoTime()));
		}
		for (ReadingPublisher publisher : this.publishers) {
			publisher.awaitConfirmations();
		}
		return null;
	}

	private void next() throws IOException {
		for (ReadingPublisher publisher : this.publishers) {
			publisher.reading(this.fleet, this.firstId + this.sent);
		}
		if (++this.sent % Math.max(1, this.perSecond / ALARMS_PER_SECOND) == 0) {
			long time = System.nanoTime();
			this.alarms.add(time);
			for (ReadingPublisher publisher : this.publishers) {
				publisher.alarm(time);
			}
		}
	}

	/** Ends the traffic early. */
	void stop() {
		this.limit = 0;
	}

	/** Waits until the traffic has ended and every broker has confirmed all of it. */
	Confirmed await() throws InterruptedException, ExecutionException {
		this.task.get();
		return new Confirmed(this.start, this.firstId, this.sent, List.copyOf(this.alarms));
	}

	/**
	 * The messages that every broker has acknowledged.
	 *
	 * @param start when the first reading was due
	 * @param firstId the id of the first reading; the ids are consecutive
	 * @param readings how many readings
	 * @param alarms the send times of the alarms
	 */
	record Confirmed(Instant start, long firstId, long readings, List<Long> alarms) {
	}

}
