package io.gobridge.mqtt.application.failures;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.application.failures.MeterFleet.Readings;
import io.gobridge.mqtt.route.MqttRoute;

/**
 * A route that stores the readings of a {@link MeterFleet} on an executor with four
 * threads and a queue of 100. The route takes more messages than that from the inbox at a
 * time, so a backlog makes the executor reject tasks.
 */
final class ExecutorRoute implements AutoCloseable {

	private final ExecutorService executor = new ThreadPoolExecutor(4, 4, 0, TimeUnit.SECONDS,
			new ArrayBlockingQueue<>(100));

	private final AtomicInteger rejections = new AtomicInteger();

	private final Readings readings;

	ExecutorRoute(Readings readings) {
		this.readings = readings;
	}

	@MqttRoute(id = "readings", topic = "${fleet}/#")
	CompletableFuture<?> store(String payload) {
		try {
			return CompletableFuture.runAsync(() -> this.readings.store(payload), this.executor);
		}
		catch (RejectedExecutionException ex) {
			this.rejections.incrementAndGet();
			throw ex;
		}
	}

	int rejections() {
		return this.rejections.get();
	}

	@Override
	public void close() {
		this.executor.shutdownNow();
	}

}
