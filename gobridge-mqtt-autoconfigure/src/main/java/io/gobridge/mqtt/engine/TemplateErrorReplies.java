package io.gobridge.mqtt.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttRequestException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.Reply;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.topic.TopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers a request that no handler could handle: an empty message with a user property
 * that names the kind of failure, and nothing from the handler's exception, which may
 * contain what is none of the requester's business.
 *
 * @param operations publishes the answer
 * @param executor runs this, since publishing may wait for room
 */
record TemplateErrorReplies(MqttOperations operations, Executor executor) implements ErrorReplies {

	private static final Logger logger = LoggerFactory.getLogger(TemplateErrorReplies.class);

	@Override
	public void givenUp(MqttDelivery delivery, DeadLetterCode code, Executor context) {
		String topic = Reply.responseTopic(delivery);
		if (topic == null) {
			return;
		}
		try {
			this.executor.execute(() -> context.execute(() -> answer(delivery, topic, code)));
		}
		catch (RejectedExecutionException ex) {
			logger.debug("Session '{}': no error reply after the stop of the session", delivery.session());
		}
	}

	private void answer(MqttDelivery request, String topic, DeadLetterCode code) {
		PublishOptions options = PublishOptions.builder()
			.qos(request.qos())
			.correlationData(request.correlationData())
			.userProperty(MqttRequestException.ERROR_PROPERTY, code.name())
			.build();
		// The callback waits with the reply, and must not retain the request's payload.
		String session = request.session();
		String requestTopic = request.topic();
		this.operations.publish(topic, null, options).whenComplete((published, failure) -> {
			if (failure != null) {
				logger.warn(
						"Session '{}': the request on {} was given up, and the answer that says so could not "
								+ "be published: {}",
						session, TopicNames.printable(requestTopic), failure.getMessage());
			}
		});
	}

}
