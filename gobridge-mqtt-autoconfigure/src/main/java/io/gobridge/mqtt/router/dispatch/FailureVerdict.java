package io.gobridge.mqtt.router.dispatch;

import java.time.Duration;

import io.gobridge.mqtt.route.MqttFailureDecision;

/** What follows a failed attempt to handle a message. */
public sealed interface FailureVerdict {

	/**
	 * The handler is called again after a delay.
	 *
	 * @param delay the delay by the route's settings
	 * @param remaining the delay for a message that waits on disk. The time that the
	 * message has already waited behind other failed messages is deducted
	 */
	record Retry(Duration delay, Duration remaining) implements FailureVerdict {
	}

	/** The message waits for an outage to end, which uses up no retry. */
	record AwaitOutage() implements FailureVerdict {
	}

	/**
	 * The attempts end.
	 *
	 * @param end what becomes of the message, such as a dead letter. Never
	 * {@code DEFAULT} or {@code RETRY}
	 */
	record GiveUp(MqttFailureDecision end) implements FailureVerdict {
	}

	/**
	 * The session stops, so the message stays with the broker or in its store. Neither
	 * has a copy of a QoS 0 message that bypassed the inbox.
	 */
	record Leave() implements FailureVerdict {
	}

}
