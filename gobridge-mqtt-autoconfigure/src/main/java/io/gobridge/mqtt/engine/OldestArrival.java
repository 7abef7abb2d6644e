package io.gobridge.mqtt.engine;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.inbox.Inbox;

/**
 * Finds when the oldest message arrived that may still reach a handler, in any session.
 * Errs towards the past.
 */
public final class OldestArrival {

	/** The answer while messages may wait that cannot be seen. */
	public static final Instant UNKNOWN = Instant.EPOCH;

	private Optional<Instant> previous = Optional.empty();

	/**
	 * Reads the sessions, and may wait for their stores.
	 * @return the time, or {@code null} if no message waits
	 */
	public synchronized @Nullable Instant find(SessionEngines engines) {
		Optional<Instant> current = engines.isAwaitingStart() ? Optional.of(UNKNOWN)
				: engines.all().stream().flatMap((engine) -> of(engine).stream()).min(Instant::compareTo);
		// One reading can miss the records that an inbox is moving to another segment.
		Optional<Instant> oldest = Stream.concat(current.stream(), this.previous.stream()).min(Instant::compareTo);
		this.previous = current;
		return oldest.orElse(null);
	}

	private static Optional<Instant> of(SessionEngine engine) {
		boolean unopened = engine.router().inbox() == null
				&& Inbox.hasSegments(engine.settings().stores().inbox(engine.session().name()));
		// The active instance may have a backlog, which needs its keys.
		boolean standby = engine.isStandingBy() || engine.storeRefusal() != null;
		return (unopened || standby) ? Optional.of(UNKNOWN) : engine.router().oldestArrival();
	}

}
