package io.gobridge.mqtt.route.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Tracks whether several messages of a route may currently be handled in one transaction.
 * A temporary {@link SharingObstacle} suspends this sharing for a time that grows with
 * each recurrence. Any other obstacle suspends it for as long as the route is registered.
 * Thread-safe.
 */
public final class TransactionSharing {

	private static final Logger logger = LoggerFactory.getLogger("io.gobridge.mqtt.route.key.TransactionSharing");

	/**
	 * The length of the first suspension. Each attempt to share may cost the seconds that
	 * a database takes to detect a deadlock, so the suspension is much longer than that.
	 */
	private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);

	/**
	 * The longest temporary suspension. If no obstacle occurs for this long after a
	 * suspension, the next suspension lasts {@link #FIRST_PAUSE} again.
	 */
	private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

	private final String route;

	private final SessionClock clock;

	/** Guards {@link #pauses}, {@link #warned} and writes to {@link #latest}. */
	private final Mutex lock = new Mutex();

	private final Backoff pauses = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);

	private final Set<SharingObstacle> warned = EnumSet.noneOf(SharingObstacle.class);

	private volatile @Nullable Suspension latest;

	public TransactionSharing(String route, SessionClock clock) {
		this.route = route;
		this.clock = clock;
	}

	public boolean isActive() {
		return suspension() == null;
	}

	/**
	 * Returns the current suspension, or {@code null} while messages share transactions.
	 */
	public @Nullable Suspension suspension() {
		Suspension latest = this.latest;
		return (latest != null && (latest.until() == null || nanosSinceEnd(latest) < 0)) ? latest : null;
	}

	private long nanosSinceEnd(Suspension suspension) {
		return this.clock.nanoTime() - suspension.untilNanos();
	}

	/** Suspends sharing, so that the route uses one transaction per message. */
	public void suspend(SharingObstacle obstacle) {
		this.lock.run(() -> {
			Suspension current = suspension();
			// During a suspension, ignore temporary obstacles, since several threads may
			// report the same deadlock. A permanent obstacle replaces a temporary
			// suspension.
			if (current == null || (current.until() != null && !obstacle.passes())) {
				begin(obstacle, obstacle.passes() ? nextPause() : null);
			}
		});
	}

	private Duration nextPause() {
		Suspension latest = this.latest;
		if (latest != null && nanosSinceEnd(latest) >= LONGEST_PAUSE.toNanos()) {
			this.pauses.reset();
		}
		return this.pauses.next();
	}

	private void begin(SharingObstacle obstacle, @Nullable Duration pause) {
		Instant now = this.clock.now();
		this.latest = (pause != null)
				? new Suspension(obstacle, now, now.plus(pause), this.clock.nanoTime() + pause.toNanos())
				: new Suspension(obstacle, now, null, 0);
		logger.atLevel(this.warned.add(obstacle) ? Level.WARN : Level.DEBUG)
			.log("MQTT route '{}' uses one transaction per message {}: {}. See docs/shared-transactions.md", this.route,
					(pause != null) ? "for " + pause.toSeconds() + " s, and longer if this recurs"
							: "until the next start",
					obstacle.explanation());
	}

	/**
	 * A period in which each message has its own transaction.
	 *
	 * @param obstacle its cause
	 * @param since its beginning
	 * @param until its end, or {@code null} if it has none
	 * @param untilNanos that end on the monotonic clock
	 */
	public record Suspension(SharingObstacle obstacle, Instant since, @Nullable Instant until, long untilNanos) {
	}

}
