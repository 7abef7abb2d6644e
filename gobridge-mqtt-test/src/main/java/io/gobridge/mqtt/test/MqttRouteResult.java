package io.gobridge.mqtt.test;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.deadletter.DeadLetter;

/**
 * The result of a message that a {@link MqttRouteTester} has sent.
 *
 * @param outcome how it was settled; with several routes it is acknowledged only when all
 * of them are done, and this is the worst of their outcomes
 * @param routes the outcome of each route that got it, by the id of the route
 * @param published what the application had published by then, in order, including
 * replies
 * @param deadLetters the resulting dead letters; their metadata include the exception and
 * the number of attempts
 */
public record MqttRouteResult(Outcome outcome, Map<String, Outcome> routes, List<CapturedPublish> published,
		List<DeadLetter> deadLetters) {

	/**
	 * How a message was settled.
	 */
	public enum Outcome {

		/** An interceptor skipped the message: it was acknowledged without a call. */
		SKIPPED,

		/**
		 * The route de-duplicates and had handled the message before: it was acknowledged
		 * without a call.
		 */
		DUPLICATE,

		/**
		 * The handler succeeded or acknowledged the message, or a request took it as its
		 * reply: the broker forgets it.
		 */
		HANDLED,

		/**
		 * The message failed permanently, or is a reply that no request waits for. It was
		 * acknowledged and dropped.
		 */
		DROPPED,

		/** The message failed permanently, became a dead letter, and was acknowledged. */
		DEAD_LETTERED,

		/**
		 * The message failed for now, and was stored and acknowledged: it is handled
		 * again later, according to {@code route.retry-later}.
		 */
		RETRY_LATER,

		/**
		 * The message was left to the broker, which delivers it again on the next
		 * connection. The tester does not: send it again to see what happens then.
		 */
		REDELIVERED,

		/**
		 * The message was not settled in time: the handler still runs, or has not called
		 * its {@link io.gobridge.mqtt.message.Acknowledgment}, or the route is paused.
		 */
		UNSETTLED,

		/** Nothing that the application subscribes to matches the topic. */
		NOT_SUBSCRIBED

	}

}
