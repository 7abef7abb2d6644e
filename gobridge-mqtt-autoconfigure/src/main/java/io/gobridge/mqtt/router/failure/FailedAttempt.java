package io.gobridge.mqtt.router.failure;

import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;

/**
 * The input of {@link FailureRules}: the facts about one failed handler call. This record
 * does not refer to the exception, since an exception's methods are the application's
 * code, which must not run under a lock.
 *
 * @param number the number of the attempt, from 1
 * @param probes how many of the message's attempts were probes, made while it waited in
 * memory
 * @param lane the index of the message's lane
 * @param requested the answer of the route's failure handler, or {@code DEFAULT}
 * @param key the message's order key if the failure makes only that key wait;
 * {@code null} if it makes the whole lane wait
 */
record FailedAttempt(int number, int probes, int lane, Set<Fact> facts, MqttFailureDecision requested,
		@Nullable Key key) {

	/**
	 * An attempt that a stop may have interrupted. Its verdict needs no other facts, and
	 * no failure handler is asked.
	 */
	static final FailedAttempt INTERRUPTED = new FailedAttempt(0, 0, 0, EnumSet.of(Fact.INTERRUPTED),
			MqttFailureDecision.DEFAULT, null);

	boolean has(Fact fact) {
		return this.facts.contains(fact);
	}

	FailedAttempt with(Set<Fact> added) {
		Set<Fact> more = EnumSet.copyOf(added);
		more.addAll(this.facts);
		return new FailedAttempt(this.number, this.probes, this.lane, more, this.requested, this.key);
	}

	/**
	 * The data that is needed to compare an attempt with the attempts of other order
	 * keys.
	 *
	 * @param name the order key, which is normally the topic
	 * @param arrival when the message arrived
	 * @param cause {@code null} if no outage may be inferred from the failure: the
	 * attempt lacks {@link Fact#MAY_INFER_OUTAGE}, or has {@link Fact#OWN_FAULT}
	 */
	record Key(String name, Instant arrival, @Nullable FailureCause cause) {
	}

	/**
	 * A fact that the exception alone shows has its test here. The others come from
	 * {@link FailureExaminer}, {@link FailedDelivery} and {@link KeyOutcomes}.
	 */
	enum Fact {

		/** A stop may have interrupted the call. */
		INTERRUPTED,

		/** The session is stopping, but still lets its handlers finish. */
		STOPPING,

		/**
		 * The exception means an outage, and the message is still allowed to wait for the
		 * outage to end.
		 */
		OUTAGE,

		/** The route waits out outages, but this exception is not known to mean one. */
		MAY_INFER_OUTAGE,

		/**
		 * The message has been failing for longer than it may wait for an outage to end.
		 */
		TIMED_OUT,

		/** The route's settings let this exception be retried. */
		RETRYABLE,

		/** The de-duplication key is missing, or was used for another payload. */
		BAD_DEDUPLICATION_KEY(MqttDeduplicationException.class::isInstance),

		/** The message itself is at fault: no dependency can have caused the failure. */
		OWN_FAULT,

		/** Another transaction may have caused the failure. */
		MAY_BE_CONFLICT(DatabaseFailures::mayBeConflict),

		/**
		 * The database has reported a deadlock, a lock timeout, a write conflict or a
		 * serialization failure.
		 */
		LOCK_CONFLICT(DatabaseFailures::isLockConflict),

		/** An optimistic lock has failed, and the call's transaction was rolled back. */
		STALE_VERSION(DatabaseFailures::isRolledBackStaleVersion),

		/** The version was stale, and a competing call of the session ran meanwhile. */
		CONTENDED,

		/** The {@link HourlyLimit} would drop the message after its last retry. */
		FLOOD,

		/** The call took longer than {@link SlowBranchTracker#BUDGET}. */
		LONG_CALL,

		/**
		 * The call was not a probe, and other messages of the lane had to wait for it.
		 */
		DELAYED_OTHERS,

		/**
		 * The order key was compared with the other keys. Only then can the facts below
		 * hold.
		 */
		COMPARED,

		/** This call took long, or the lane's failed calls together have taken long. */
		SLOW_FAILURE,

		/** So many keys fail that an outage may be inferred from this failure. */
		MOST_KEYS_FAIL,

		/** Further keys fail, and an outage may have caused this failure too. */
		OTHER_KEYS_FAIL,

		/**
		 * An earlier message of the key has used up its retries while others succeeded.
		 */
		BROKEN_KEY;

		private final Predicate<Throwable> test;

		Fact() {
			this((failure) -> false);
		}

		Fact(Predicate<Throwable> test) {
			this.test = test;
		}

		/** The facts that an exception shows. This may run the application's code. */
		static Set<Fact> shownBy(Throwable failure) {
			Set<Fact> facts = EnumSet.allOf(Fact.class);
			facts.removeIf((fact) -> !fact.test.test(failure));
			return facts;
		}

		void addTo(Set<Fact> facts, boolean holds) {
			if (holds) {
				facts.add(this);
			}
		}

	}

}
