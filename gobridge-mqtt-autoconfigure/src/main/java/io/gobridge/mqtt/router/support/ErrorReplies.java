package io.gobridge.mqtt.router.support;

import java.util.concurrent.Executor;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Port that sends an error reply to a request that was given up.
 */
@FunctionalInterface
public interface ErrorReplies {

	/** The requester gets no answer. */
	ErrorReplies NONE = (delivery, code, context) -> {
	};

	/**
	 * A message was given up: it is a dead letter now, or dropped. Must return at once.
	 * @param delivery the message, which need not be a request
	 * @param code why
	 * @param context runs tasks in the context of the handler's last attempt, on any
	 * thread
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	void givenUp(MqttDelivery delivery, DeadLetterCode code, Executor context);

}
