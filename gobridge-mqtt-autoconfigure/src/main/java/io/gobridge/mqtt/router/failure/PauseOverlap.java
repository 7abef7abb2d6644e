package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts the time that a message was held behind a bad message of its key towards its own
 * back-off. Otherwise the pauses of a key add up, and a topic that carries one bad meter
 * among many falls ever further behind. Times are those of the wall clock, like a
 * message's arrival. Not thread-safe.
 */
final class PauseOverlap {

	/** The last stall of each key that has given up a message. */
	private final Map<String, Stall> stalls = new LinkedHashMap<>(16, 0.75f, true);

	/**
	 * Notes how long a message was held, at its first failure.
	 * @param ownFault whether no dependency can have caused the failure
	 * @param lastSuccess the sequence number of the route's last success
	 */
	void firstFailed(String key, FailureHistory message, Instant arrival, Instant now, boolean ownFault,
			long lastSuccess) {
		Stall last = this.stalls.get(KeyLog.id(key));
		if (last == null || !arrival.isBefore(last.end())) {
			message.stalledSince = now;
			return;
		}
		message.stalledSince = last.start();
		// Without a success in between this may be an outage, which only pauses slow
		// down.
		if (ownFault || lastSuccess > last.lastSuccess()) {
			message.overlap = Duration.between(arrival.isAfter(last.start()) ? arrival : last.start(), last.end());
		}
	}

	void givenUp(String key, FailureHistory message, Instant now, long lastSuccess) {
		Instant start = message.stalledSince;
		// The wall clock may have been set back.
		if (start != null && !start.isAfter(now)) {
			this.stalls.put(KeyLog.id(key), new Stall(start, now, lastSuccess));
			KeyLog.trim(this.stalls);
		}
	}

	/** Returns what is left of a pause, and uses up as much of the message's overlap. */
	static Duration shorten(Duration pause, FailureHistory message) {
		Duration used = (message.overlap.compareTo(pause) < 0) ? message.overlap : pause;
		message.overlap = message.overlap.minus(used);
		return pause.minus(used);
	}

	/** A time in which one failing message after the other has held a key. */
	private record Stall(Instant start, Instant end, long lastSuccess) {
	}

}
