package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.PollPace;
import org.jspecify.annotations.Nullable;

/**
 * Counts the dead letters of a database for the gauges of all sessions. Counting reads
 * the whole table. If counting is slow, it is done less often, and the sessions reuse the
 * last result in between. Internal. Thread-safe.
 */
public final class JdbcDeadLetterGauge {

	/** How often each session refreshes its dead-letter gauges. */
	public static final Duration INTERVAL = Duration.ofSeconds(10);

	private final Mutex lock = new Mutex();

	private final JdbcStore database;

	private final PollPace pace;

	private @Nullable Reading last;

	JdbcDeadLetterGauge(JdbcStore database, LongSupplier nanoTime) {
		this.database = database;
		this.pace = new PollPace("GOBRIDGE_DEAD_LETTER", INTERVAL,
				"The gauges of dead letters lag by as much. "
						+ "The table is probably large: redrive or delete dead letters, or set dead-letter.retention",
				nanoTime);
	}

	/**
	 * Counts the dead letters of any kind of store. For a JDBC store, the result may be
	 * an earlier count. This method blocks.
	 */
	public static Reading read(DeadLetterStore store) {
		return (store instanceof JdbcDeadLetterStore jdbc) ? jdbc.gauge.readPaced(store) : readNow(store);
	}

	private Reading readPaced(DeadLetterStore store) {
		return this.lock.get(() -> {
			Reading reading = this.last;
			if (reading == null || !this.pace.isResting()) {
				reading = this.pace.run((sql) -> this.database.call((template) -> template.queryForList(sql)),
						() -> readNow(store));
				this.last = reading;
			}
			return reading;
		});
	}

	private static Reading readNow(DeadLetterStore store) {
		List<DeadLetterMetadata> oldest = store.list(null, 1);
		return new Reading(store.count(), oldest.isEmpty() ? null : oldest.get(0).failedAt());
	}

	/**
	 * How many dead letters there are, and when the oldest of them failed. That time is
	 * {@code null} if there are no dead letters.
	 */
	public record Reading(long stored, @Nullable Instant oldest) {
	}

}
