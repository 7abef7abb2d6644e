package io.gobridge.mqtt.router;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.RecoveryRequests;
import org.jspecify.annotations.Nullable;

/**
 * The possible ends of a session's delivery that was not handled.
 */
final class FailureEndings {

	private final FailureEnding drop;

	private final FailureEnding redeliver;

	private final FailureEnding deadLetter;

	private final FailureEnding later;

	/**
	 * Creates the ends.
	 * @param writes writes dead letters; without it, they are dropped
	 * @param retries keeps what is to be handled later; without it, that becomes a dead
	 * letter
	 */
	FailureEndings(RouterSettings settings, RouterStatistics statistics, RecoveryRequests recovery,
			Redeliveries redeliveries, @Nullable DeadLetterWrites writes, @Nullable StoredRetries retries,
			SessionClock clock, FailureLog log, ErrorReplies errorReplies) {
		this.drop = new DropEnding(statistics, log, errorReplies);
		this.deadLetter = (writes != null)
				? new DeadLetterEnding(writes, clock, statistics, this.drop, log, errorReplies) : this.drop;
		this.later = (retries != null) ? new RetryLaterEnding(retries, clock, statistics, this.deadLetter, log)
				: this.deadLetter;
		// The broker forgets an ephemeral session when its connection ends, and the
		// message with it.
		this.redeliver = settings.durable()
				? new RedeliverEnding(statistics, recovery, redeliveries, this.drop, this.deadLetter, log) : this.drop;
	}

	FailureEnding of(MqttFailureDecision decision) {
		return switch (decision) {
			case DEFAULT, RETRY, DEAD_LETTER -> this.deadLetter;
			case DROP -> this.drop;
			case REDELIVER -> this.redeliver;
			case RETRY_LATER -> this.later;
		};
	}

	/** The end of a message that a handler rejects. */
	FailureEnding rejection() {
		return this.deadLetter;
	}

	/** The end of a message that a handler wants redelivered. */
	FailureEnding redelivery() {
		return this.redeliver;
	}

}
