package io.gobridge.mqtt.reconcile;

import java.time.Duration;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * The broker's answer about a filter, and when to ask again.
 */
sealed interface Answer {

	/**
	 * When to ask again, or {@code null} for not on this connection.
	 */
	@Nullable Long due();

	/**
	 * It is subscribed, maybe at a lower QoS than asked for (MQTT 5, section 3.9.3). A
	 * single such grant may be transient, for example while a cluster starts: it is
	 * accepted when three answers, some seconds apart, agree, and checked again once in a
	 * while. Outlives connections, since the answer on a new one counts as well. In MQTT
	 * 3.1.1 the first one is accepted: asking again would bring the retained messages
	 * again.
	 *
	 * @param qos the QoS that was granted
	 * @param asked the QoS that was asked for
	 * @param answers how many answers agree on the lower QoS
	 * @param failures how many requests in a row have brought no grant
	 */
	record Grant(int qos, int asked, int answers, int failures, @Nullable Long due) implements Answer {

		private static final int ANSWERS_THAT_COUNT = 3;

		private static final Duration CONFIRMATION = Duration.ofSeconds(5);

		private static final Duration LAST_RETRY = Duration.ofSeconds(60);

		static Grant after(@Nullable Grant before, int qos, int asked, long now, @Nullable Duration recheck) {
			if (qos >= asked) {
				return new Grant(qos, asked, 0, 0, null);
			}
			if (recheck == null) {
				return new Grant(qos, asked, ANSWERS_THAT_COUNT, 0, null);
			}
			if (before == null || before.qos != qos || before.asked != asked) {
				return new Grant(qos, asked, 1, 0, now + CONFIRMATION.toNanos());
			}
			if (!before.isAccepted() && !NextSteps.hasCome(before.due, now)) {
				// The answer on a new connection came too soon to count.
				return before;
			}
			int answers = Math.min(before.answers + 1, ANSWERS_THAT_COUNT);
			return new Grant(qos, asked, answers, 0, (answers < ANSWERS_THAT_COUNT)
					? Long.valueOf(now + CONFIRMATION.toNanos()) : recheck(now, recheck));
		}

		/**
		 * A request has brought no grant. The earlier grant stands.
		 */
		Grant failed(long now, @Nullable Duration recheck) {
			Long next = isAccepted() ? recheck(now, recheck)
					: Long.valueOf(now + Backoff.delay(CONFIRMATION, 2, this.failures, LAST_RETRY).toNanos());
			return new Grant(this.qos, this.asked, this.answers, this.failures + 1, next);
		}

		private static @Nullable Long recheck(long now, @Nullable Duration recheck) {
			return (recheck == null || recheck.isZero()) ? null : now + recheck.toNanos();
		}

		boolean isLower() {
			return this.qos < this.asked;
		}

		boolean isAccepted() {
			return this.answers >= ANSWERS_THAT_COUNT;
		}

	}

	/**
	 * The broker has refused to subscribe or unsubscribe it, or a packet with it must not
	 * be sent. Retried at growing intervals, since permissions may change without a
	 * reconnect.
	 *
	 * @param code the reason code
	 * @param reason the broker's reason string, or {@code null}
	 * @param attempts how often it was asked
	 */
	record Refusal(int code, @Nullable String reason, int attempts, @Nullable Long due) implements Answer {

		private static final Duration FIRST_RETRY = Duration.ofSeconds(1);

		static Refusal after(@Nullable Refusal before, int code, @Nullable String reason, long now) {
			int attempts = (before != null) ? before.attempts + 1 : 1;
			return new Refusal(code, reason, attempts,
					now + Backoff.delay(FIRST_RETRY, 2, attempts - 1, Backoff.LONGEST_IN_OUTAGE).toNanos());
		}

		static Refusal forConnection(int code, String reason) {
			return new Refusal(code, reason, 1, null);
		}

		/**
		 * The code with the broker's reason string.
		 */
		static String describe(int code, @Nullable String reason) {
			return ReasonCodes.describe(code) + ((reason != null) ? " (" + LogText.escaped(reason) + ")" : "");
		}

		@Override
		public String toString() {
			return describe(this.code, this.reason);
		}

	}

}
