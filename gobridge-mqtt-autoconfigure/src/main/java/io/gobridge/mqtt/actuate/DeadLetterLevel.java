package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterGauge;
import io.gobridge.mqtt.deadletter.TopicDeadLetterStore;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How full a dead-letter store is. Callers get the last known level at once; the store is
 * asked again on another thread, since that may block.
 */
public final class DeadLetterLevel {

	/** How old an answer may be. */
	static final Duration AGE = JdbcDeadLetterGauge.INTERVAL;

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterLevel.class);

	private final DeadLetterStore store;

	private final BooleanSupplier open;

	private final Executor executor;

	private final SessionClock clock;

	private final AtomicBoolean looking = new AtomicBoolean();

	private volatile Level level;

	/**
	 * Creates it.
	 * @param store the store
	 * @param open whether the store is in use already: asking for its level must not open
	 * it
	 * @param executor runs tasks that may block
	 * @param clock the time
	 */
	public DeadLetterLevel(DeadLetterStore store, BooleanSupplier open, Executor executor, SessionClock clock) {
		this.store = store;
		this.open = open;
		this.executor = executor;
		this.clock = clock;
		this.level = new Level(0, null, clock.nanoTime() - AGE.toNanos());
	}

	/** Whether the store publishes its records, which then cannot be listed. */
	boolean isTopic() {
		return this.store instanceof TopicDeadLetterStore;
	}

	boolean hasStoreOf(@Nullable DeadLetterLevel other) {
		return other != null && other.store == this.store;
	}

	long stored() {
		return current().stored;
	}

	@Nullable Instant oldest() {
		return current().oldest;
	}

	@Nullable Integer capacity() {
		return this.store.capacity();
	}

	private Level current() {
		Level known = this.level;
		if (this.clock.nanoTime() - known.at >= AGE.toNanos() && this.open.getAsBoolean()
				&& this.looking.compareAndSet(false, true)) {
			this.executor.execute(this::look);
		}
		return this.level;
	}

	private void look() {
		Level known = this.level;
		try {
			JdbcDeadLetterGauge.Reading reading = JdbcDeadLetterGauge.read(this.store);
			known = new Level(reading.stored(), reading.oldest(), 0);
		}
		catch (RuntimeException ex) {
			// Failing writes report this in more detail.
			logger.debug("The dead letters could not be counted", ex);
		}
		finally {
			this.level = new Level(known.stored, known.oldest, this.clock.nanoTime());
			this.looking.set(false);
		}
	}

	private record Level(long stored, @Nullable Instant oldest, long at) {
	}

}
