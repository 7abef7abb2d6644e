package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.TransactionException;

/**
 * The routes of the clients that GoBridge is compared with, as a careful user would write
 * them: a thread per route, so that a blocked insert holds up neither the client nor
 * alarms; unlimited retries, but none for a row that breaks a constraint; the
 * acknowledgement after the commit; and a drain before the client disconnects.
 */
final class PeerRoutes implements ReadingsApplication.Routes, ApplicationListener<ContextClosedEvent> {

	static final List<String> FILTERS = List.of(Ingest.ROW.filter(), Ingest.BATCH.filter(), "alarms/+");

	static final long SESSION_EXPIRY_SECONDS = 86_400;

	private static final Logger logger = LoggerFactory.getLogger(PeerRoutes.class);

	private static final long RETRY_MILLIS = 500;

	private static final long DRAIN_SECONDS = 25;

	// The queues have no limit of their own. At QoS 1, the broker's limit of
	// unacknowledged messages bounds them.
	private final List<BlockingQueue<Received>> rows = new ArrayList<>();

	private final List<BlockingQueue<Received>> batches = new ArrayList<>();

	private final Readings readings;

	private final JsonMapper json;

	/**
	 * Whether payloads are converted on the handler's thread, as GoBridge converts them.
	 */
	private final boolean convertsLate;

	/** Handlers share the read lock. A stop takes the write lock, and keeps it. */
	private final ReadWriteLock running = new ReentrantReadWriteLock(true);

	private final AtomicBoolean stopped = new AtomicBoolean();

	private volatile CountDownLatch resumed = new CountDownLatch(0);

	/**
	 * Starts the given number of threads for each route. A topic always uses the same
	 * thread.
	 */
	PeerRoutes(Readings readings, JsonMapper json, int threads, boolean convertsLate) {
		this.convertsLate = convertsLate;
		this.readings = readings;
		this.json = json;
		for (int i = 0; i < threads; i++) {
			BlockingQueue<Received> rows = new LinkedBlockingQueue<>();
			BlockingQueue<Received> batches = new LinkedBlockingQueue<>();
			this.rows.add(rows);
			this.batches.add(batches);
			repeat("rows-" + i, () -> storeRow(rows.take()));
			repeat("batches-" + i, () -> storeBatch(batches));
		}
	}

	/**
	 * Handles an alarm at once, or queues a reading for its route. Runs on the client's
	 * thread.
	 */
	void receive(String topic, byte[] payload, Runnable acknowledgment) {
		if (topic.startsWith("alarms/")) {
			this.readings.alarm(payload);
			acknowledgment.run();
			return;
		}
		BlockingQueue<Received> queue = (Ingest.ROW.matches(topic) ? this.rows : this.batches)
			.get(Math.floorMod(topic.hashCode(), this.rows.size()));
		int start = topic.indexOf('/') + 1;
		String site = topic.substring(start, topic.indexOf('/', start));
		Readings.Reading early = this.convertsLate ? null : convert(payload);
		queue.add(new Received(site, () -> (early != null) ? early : convert(payload), acknowledgment));
	}

	private Readings.Reading convert(byte[] payload) {
		return this.json.readValue(payload, Readings.Reading.class);
	}

	private void storeRow(Received row) throws InterruptedException {
		this.resumed.await();
		handle(List.of(row), () -> {
			try {
				this.readings.store(row.site(), row.reading().get());
			}
			catch (DataIntegrityViolationException ex) {
				this.readings.storeDeadLetter(row.site(), row.reading().get(), ex);
			}
		});
	}

	private void storeBatch(BlockingQueue<Received> queue) throws InterruptedException {
		List<Received> batch = new ArrayList<>(List.of(queue.take()));
		long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Ingest.BATCH_TIMEOUT_MILLIS);
		while (batch.size() < Ingest.BATCH_SIZE) {
			Received next = queue.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
			if (next == null) {
				break;
			}
			batch.add(next);
		}
		handle(batch, () -> this.readings.store(batch.stream().map(Received::site).toList(),
				batch.stream().map((received) -> received.reading().get()).toList()));
	}

	private void handle(List<Received> messages, Step insert) throws InterruptedException {
		this.running.readLock().lockInterruptibly();
		try {
			retry(insert);
			messages.forEach((received) -> received.acknowledgment().run());
		}
		finally {
			this.running.readLock().unlock();
		}
	}

	/**
	 * Drains the handlers. Spring publishes this event before it stops the MQTT client.
	 */
	@Override
	public void onApplicationEvent(ContextClosedEvent event) {
		stop();
	}

	/**
	 * Lets running handlers finish and acknowledge, and leaves the queued messages
	 * unacknowledged for the broker to redeliver.
	 */
	void stop() {
		try {
			if (!this.stopped.getAndSet(true) && !this.running.writeLock().tryLock(DRAIN_SECONDS, TimeUnit.SECONDS)) {
				logger.warn("A handler is still running");
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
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
		return this.readings.countDeadLetters();
	}

	private record Received(String site, Supplier<Readings.Reading> reading, Runnable acknowledgment) {
	}

	private interface Step {

		void run() throws InterruptedException;

	}

}
