package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * What a careful user would write around a plain client: a thread per route, so that a
 * blocked insert holds up neither the client nor alarms; unlimited retries; and the
 * acknowledgement after the commit.
 */
final class PeerRoutes implements ReadingsApplication.Routes {

	static final List<String> FILTERS = List.of(Ingest.ROW.filter(), Ingest.BATCH.filter(), "alarms/+");

	static final long SESSION_EXPIRY_SECONDS = 86_400;

	private static final Logger logger = LoggerFactory.getLogger(PeerRoutes.class);

	private static final long RETRY_MILLIS = 500;

	// Bounded by what the broker sends without an acknowledgement
	private final BlockingQueue<Received> rows = new LinkedBlockingQueue<>();

	private final BlockingQueue<Received> batches = new LinkedBlockingQueue<>();

	private final Readings readings;

	private final JsonMapper json;

	private volatile CountDownLatch resumed = new CountDownLatch(0);

	PeerRoutes(Readings readings, JsonMapper json) {
		this.readings = readings;
		this.json = json;
		repeat("rows", this::storeRow);
		repeat("batches", this::storeBatch);
	}

	/** Takes a message from the client's thread. */
	void receive(String topic, byte[] payload, Runnable acknowledgment) {
		if (topic.startsWith("alarms/")) {
			this.readings.alarm(payload);
			acknowledgment.run();
			return;
		}
		int start = topic.indexOf('/') + 1;
		(Ingest.ROW.matches(topic) ? this.rows : this.batches)
			.add(new Received(topic.substring(start, topic.indexOf('/', start)),
					this.json.readValue(payload, Readings.Reading.class), acknowledgment));
	}

	private void storeRow() throws InterruptedException {
		Received row = this.rows.take();
		this.resumed.await();
		retry(() -> this.readings.store(row.site(), row.reading()));
		row.acknowledgment().run();
	}

	private void storeBatch() throws InterruptedException {
		List<Received> batch = new ArrayList<>(List.of(this.batches.take()));
		long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Ingest.BATCH_TIMEOUT_MILLIS);
		while (batch.size() < Ingest.BATCH_SIZE) {
			Received next = this.batches.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
			if (next == null) {
				break;
			}
			batch.add(next);
		}
		retry(() -> this.readings.store(batch.stream().map(Received::site).toList(),
				batch.stream().map(Received::reading).toList()));
		batch.forEach((received) -> received.acknowledgment().run());
	}

	private static void retry(Step insert) throws InterruptedException {
		while (true) {
			try {
				insert.run();
				return;
			}
			catch (DataAccessException | TransactionException ex) {
				logger.warn("Retrying after {}", ex.toString());
				Thread.sleep(RETRY_MILLIS);
			}
		}
	}

	private static void repeat(String name, Step step) {
		Thread thread = new Thread(() -> {
			while (true) {
				try {
					step.run();
				}
				catch (InterruptedException ex) {
					return;
				}
				catch (RuntimeException ex) {
					logger.warn("Not acknowledged, so the broker will send it again", ex);
				}
			}
		}, name);
		thread.setDaemon(true);
		thread.start();
	}

	@Override
	public void pause() {
		this.resumed = new CountDownLatch(1);
	}

	@Override
	public void resume() {
		this.resumed.countDown();
	}

	@Override
	public long deadLetters() {
		return 0;
	}

	private record Received(String site, Readings.Reading reading, Runnable acknowledgment) {
	}

	private interface Step {

		void run() throws InterruptedException;

	}

}
