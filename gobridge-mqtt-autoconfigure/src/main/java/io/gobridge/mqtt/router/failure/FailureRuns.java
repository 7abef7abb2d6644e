package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.router.dispatch.FailureCause;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each order key's {@link Run}: its messages that were given up in a row. The time
 * that a message waited behind a run is deducted from its own retry delays. Otherwise the
 * delays of one bad device's messages would add up, and a topic that many devices share
 * would fall ever further behind.
 * <p>
 * Times are wall-clock times, like a message's arrival. Not thread-safe.
 */
final class FailureRuns {

	private final Map<String, Run> runs = new LinkedHashMap<>(16, 0.75f, true);

	Run of(String key) {
		return this.runs.getOrDefault(KeyLog.id(key), Run.NONE);
	}

	/**
	 * Notes how long a failed message has waited behind its key's run. Called at each
	 * failure, and not only at the first: with an asynchronous handler, a message may
	 * first fail before the earlier messages are given up.
	 * @param overlaps whether that time shortens its retry delays
	 */
	void failed(String key, FailureHistory message, Instant arrival, Instant now, boolean overlaps) {
		Run run = of(key);
		if (run != message.ahead && arrival.isBefore(run.end)) {
			message.ahead = run;
			message.overlap = overlaps ? Duration.between(arrival.isAfter(run.start) ? arrival : run.start, run.end)
					: Duration.ZERO;
		}
		if (message.firstFailure == 0) {
			message.firstFailed = now;
		}
	}

	void givenUp(String key, FailureHistory message, Instant now, boolean ownFault) {
		Instant start = (message.ahead != null) ? message.ahead.start : message.firstFailed;
		Run last = of(key);
		List<FailureCause> tested = new ArrayList<>(last.tested);
		if (message.exemption == Blame.Exemption.TESTED) {
			tested.add(message.cause);
		}
		// The run must not start in the future, although the wall clock may have been set
		// back.
		this.runs.put(KeyLog.id(key), new Run(start.isBefore(now) ? start : now, now, last.length + (ownFault ? 0 : 1),
				ownFault ? null : message.cause, tested, message.spared ? message.cause : last.spared));
		if (this.runs.size() > KeyLog.MAX_KEYS) {
			this.runs.remove(this.runs.keySet().iterator().next());
		}
	}

	/**
	 * Ends the run of a key, since one of its messages has succeeded. If that message
	 * waited behind the run and succeeded at its first attempt, no dependency was down,
	 * and the run consisted of bad messages.
	 * @return the causes of the messages that {@link Blame} gave up as a test, if this
	 * success proves that those messages were bad. The runs of all keys are then reset
	 */
	List<FailureCause> succeeded(String key, FailureHistory message, Instant arrival) {
		Run run = this.runs.isEmpty() ? Run.NONE : of(key);
		if (run.length == 0) {
			return List.of();
		}
		boolean cured = message.attempts == 0 && !arrival.isAfter(run.end);
		if (cured && !run.tested.isEmpty()) {
			this.runs.replaceAll((id, other) -> other.ended(null));
		}
		this.runs.put(KeyLog.id(key), run.ended(cured ? run.cause : null));
		return cured ? run.tested : List.of();
	}

	/**
	 * The messages of a key that were given up since its last success. A failure that no
	 * dependency can have caused moves {@code end}, but does not add to {@code length}.
	 *
	 * @param spared the blamed cause for which a message of the run was given up instead
	 * of waiting for an outage to end, or {@code null}
	 */
	record Run(Instant start, Instant end, int length, @Nullable FailureCause cause, List<FailureCause> tested,
			@Nullable FailureCause spared) {

		static final Run NONE = new Run(Instant.MIN, Instant.MIN, 0, null, List.of(), null);

		Run ended(@Nullable FailureCause cured) {
			return new Run(this.start, this.end, 0, cured, List.of(), null);
		}

		boolean hasCured(@Nullable FailureCause other) {
			return this.length == 0 && this.cause != null && other != null && this.cause.matches(other);
		}

	}

}
