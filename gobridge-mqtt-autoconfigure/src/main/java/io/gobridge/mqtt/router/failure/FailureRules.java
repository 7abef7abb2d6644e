package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.dispatch.FailureVerdict.AwaitOutage;
import io.gobridge.mqtt.router.dispatch.FailureVerdict.GiveUp;
import io.gobridge.mqtt.router.dispatch.FailureVerdict.Leave;
import io.gobridge.mqtt.router.dispatch.FailureVerdict.Repeat;
import io.gobridge.mqtt.router.dispatch.FailureVerdict.Retry;
import io.gobridge.mqtt.router.failure.Blame.Exemption;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.jspecify.annotations.Nullable;

/**
 * Judges the failed attempts of one route. The rules stand in two lists, and the first
 * rule that returns a verdict wins. If none does, the message is given up. A rule changes
 * nothing, takes no lock and never waits. {@link FailedDelivery} collects the facts, and
 * carries out the verdict.
 * <p>
 * If failures are isolated, the message's order key is compared with the route's other
 * keys. That reads and changes the {@link KeyOutcomes}, so the caller must hold the lock
 * of the {@link RouteScheduler}.
 */
final class FailureRules {

	/**
	 * Limits the calls for a payload whose own version is stale, which nothing cures.
	 */
	private static final int MAX_REPEATS = 4;

	/** The rules for failures that are no evidence of an outage or a broken key. */
	private final List<Rule> beforeComparison = List.of(this::interrupted, this::staleVersion, this::failureHandler);

	private final List<Rule> afterComparison = List.of(this::recognizedOutage, this::inferredOutage,
			this::givenUpByOperator, this::lockConflict, this::badDeduplicationKey, this::notRetryable, this::brokenKey,
			this::ordinaryRetry);

	private final RouterSettings.Retry retry;

	/** The verdict after a message's last retry. */
	private final GiveUp end;

	private final KeyOutcomes keys;

	FailureRules(RouterSettings.Retry retry, MqttFailureDecision end, KeyOutcomes keys) {
		this.retry = retry;
		this.end = new GiveUp(end);
		this.keys = keys;
	}

	/** Judges an attempt, and records the verdict. */
	FailureVerdict judge(FailedAttempt attempt, FailureHistory history) {
		FailureVerdict verdict = firstOf(this.beforeComparison, attempt, history);
		if (verdict != null) {
			return record(attempt, history, verdict);
		}
		FailedAttempt compared = this.keys.compare(attempt, history);
		return record(compared, history,
				Objects.requireNonNullElse(firstOf(this.afterComparison, compared, history), this.end));
	}

	private static @Nullable FailureVerdict firstOf(List<Rule> rules, FailedAttempt attempt, FailureHistory history) {
		for (Rule rule : rules) {
			FailureVerdict verdict = rule.apply(attempt, history);
			if (verdict != null) {
				return verdict;
			}
		}
		return null;
	}

	private FailureVerdict record(FailedAttempt attempt, FailureHistory history, FailureVerdict verdict) {
		FailureVerdict recorded = history.record(attempt, verdict, suggestsWaiting(attempt, history));
		this.keys.record(attempt, history, recorded);
		return recorded;
	}

	/** The interrupt of a stop may have caused the failure. */
	private @Nullable FailureVerdict interrupted(FailedAttempt attempt, FailureHistory history) {
		return attempt.has(Fact.INTERRUPTED) ? new Leave() : null;
	}

	/**
	 * A stale version is repeated at once. After the first time, that needs a competing
	 * call that can be paused.
	 */
	private @Nullable FailureVerdict staleVersion(FailedAttempt attempt, FailureHistory history) {
		boolean repeats = attempt.has(Fact.STALE_VERSION) && getsExtraRetries(attempt) && !attempt.has(Fact.FLOOD)
				&& history.repeats < MAX_REPEATS && (history.repeats == 0 || attempt.has(Fact.CONTENDED));
		return repeats ? new Repeat() : null;
	}

	/**
	 * Follows the answer of the application's failure handler. An answer of {@code RETRY}
	 * is followed only while the route's retries last.
	 */
	private @Nullable FailureVerdict failureHandler(FailedAttempt attempt, FailureHistory history) {
		return switch (attempt.requested()) {
			case DEFAULT -> null;
			case RETRY -> hasRetryLeft(attempt, history) ? retry(attempt, history) : this.end;
			default -> new GiveUp(attempt.requested());
		};
	}

	private @Nullable FailureVerdict recognizedOutage(FailedAttempt attempt, FailureHistory history) {
		return attempt.has(Fact.OUTAGE) ? new AwaitOutage() : null;
	}

	private @Nullable FailureVerdict inferredOutage(FailedAttempt attempt, FailureHistory history) {
		return (history.exemption == Exemption.NONE && suggestsWaiting(attempt, history)) ? new AwaitOutage() : null;
	}

	/**
	 * An operator has asked to give up the messages with this cause. During a stop, a
	 * message keeps its retries, since the stop may have caused the failure.
	 */
	private @Nullable FailureVerdict givenUpByOperator(FailedAttempt attempt, FailureHistory history) {
		if (history.exemption != Exemption.GIVEN_UP) {
			return null;
		}
		return (attempt.has(Fact.STOPPING) && mayRetry(attempt, history)) ? retry(attempt, history) : this.end;
	}

	/**
	 * A lock conflict is retried even if no retry is left. Heavy contention can use up
	 * any number of retries, although the message is fine.
	 */
	private @Nullable FailureVerdict lockConflict(FailedAttempt attempt, FailureHistory history) {
		return (attempt.has(Fact.LOCK_CONFLICT) && getsExtraRetries(attempt)) ? retry(attempt, history) : null;
	}

	private @Nullable FailureVerdict badDeduplicationKey(FailedAttempt attempt, FailureHistory history) {
		return attempt.has(Fact.BAD_DEDUPLICATION_KEY) ? new GiveUp(MqttFailureDecision.DEAD_LETTER) : null;
	}

	/** If the exception is not retryable, a stored retry would fail too. */
	private @Nullable FailureVerdict notRetryable(FailedAttempt attempt, FailureHistory history) {
		return (!attempt.has(Fact.RETRYABLE) && this.end.end() == MqttFailureDecision.RETRY_LATER)
				? new GiveUp(MqttFailureDecision.DEAD_LETTER) : null;
	}

	/**
	 * A broken key gets no retries, unless a stop or another transaction may have caused
	 * the failure. The key also keeps its retries while other keys fail too, since the
	 * start of an outage may have made it look broken.
	 */
	private @Nullable FailureVerdict brokenKey(FailedAttempt attempt, FailureHistory history) {
		boolean excused = attempt.has(Fact.STOPPING) || attempt.has(Fact.MAY_BE_CONFLICT)
				|| attempt.has(Fact.OTHER_KEYS_FAIL);
		return (attempt.has(Fact.BROKEN_KEY) && !excused) ? this.end : null;
	}

	private @Nullable FailureVerdict ordinaryRetry(FailedAttempt attempt, FailureHistory history) {
		return mayRetry(attempt, history) ? retry(attempt, history) : null;
	}

	/**
	 * Whether the message waits for an inferred outage, unless {@link Blame} exempts it.
	 * A message that fails quickly first uses up its retries, since an apparent outage
	 * often ends before then. After a slow failure the message waits at once, since its
	 * last retry may be minutes away.
	 */
	private boolean suggestsWaiting(FailedAttempt attempt, FailureHistory history) {
		return attempt.has(Fact.MOST_KEYS_FAIL)
				&& (!mayRetry(attempt, history) || history.inferred || attempt.has(Fact.SLOW_FAILURE));
	}

	/**
	 * Whether the route's settings let a conflict have more than the ordinary retries.
	 */
	private boolean getsExtraRetries(FailedAttempt attempt) {
		return attempt.has(Fact.RETRYABLE) && this.retry.maxRetries() > 0 && attempt.has(Fact.MAY_INFER_OUTAGE)
				&& !attempt.has(Fact.TIMED_OUT);
	}

	/**
	 * A message gets no retry if the hourly limit would drop it afterwards anyway. A
	 * flood of such messages would fill the inbox while they waited for their retries.
	 */
	private boolean mayRetry(FailedAttempt attempt, FailureHistory history) {
		return attempt.has(Fact.RETRYABLE) && !attempt.has(Fact.FLOOD) && hasRetryLeft(attempt, history);
	}

	private boolean hasRetryLeft(FailedAttempt attempt, FailureHistory history) {
		return history.counted(attempt.number(), attempt.probes()) <= this.retry.maxRetries();
	}

	private Retry retry(FailedAttempt attempt, FailureHistory history) {
		Duration delay = this.retry.delayAfter(history.counted(attempt.number(), attempt.probes()));
		return new Retry(delay, delay);
	}

	private interface Rule {

		/** Returns {@code null} if the rule does not apply. */
		@Nullable FailureVerdict apply(FailedAttempt attempt, FailureHistory history);

	}

}
