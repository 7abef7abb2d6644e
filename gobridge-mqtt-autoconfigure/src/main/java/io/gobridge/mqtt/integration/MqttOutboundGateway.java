package io.gobridge.mqtt.integration;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.expression.Expression;
import org.springframework.integration.handler.AbstractReplyProducingMessageHandler;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandlingException;

/**
 * An outbound gateway that sends a request through the template of a session, and passes
 * on the reply. May be called from any thread that may block.
 * <p>
 * By default it waits for the reply, at most for the timeout of its options. A failed
 * request throws a {@link MessageHandlingException} whose cause is an
 * {@link io.gobridge.mqtt.publish.MqttRequestException}. With {@link #setAsync(boolean)}
 * it returns at once: the flow continues with the reply on the threads that run the
 * callbacks of the template, and a failure goes to the error channel of the message, or
 * else to that of the application.
 * <p>
 * Topic, QoS, RETAIN and properties have the same sources as in
 * {@link MqttTemplateMessageHandler}, except for response topic and correlation data,
 * which each request sets itself: headers with these names belong to a request that the
 * flow is answering, and stay in the message. An invalid message causes an
 * {@link InvalidOutboundMessageException}, before anything is sent.
 * <p>
 * Observed as {@code gobridge.mqtt.publish}, and not a second time by Spring Integration.
 */
public class MqttOutboundGateway extends AbstractReplyProducingMessageHandler {

	private final OutboundMessage outbound;

	private @Nullable MqttOperations operations;

	private ParameterizedTypeReference<?> responseType = ParameterizedTypeReference.forType(byte[].class);

	/**
	 * Creates a gateway that finds the primary template in its bean factory.
	 * @param defaultTopic the topic of messages that do not name one, or {@code null}
	 * @throws io.gobridge.mqtt.topic.InvalidTopicNameException if the topic cannot be
	 * published to
	 */
	public MqttOutboundGateway(@Nullable String defaultTopic) {
		this.outbound = new OutboundMessage(defaultTopic);
	}

	/**
	 * Creates a gateway.
	 * @param operations sends the requests
	 * @param defaultTopic the topic of messages that do not name one, or {@code null}
	 * @throws io.gobridge.mqtt.topic.InvalidTopicNameException if the topic cannot be
	 * published to
	 */
	public MqttOutboundGateway(MqttOperations operations, @Nullable String defaultTopic) {
		this(defaultTopic);
		this.operations = operations;
	}

	/**
	 * Sets the template that sends the requests, by default that of the primary session.
	 * @param operations the template
	 */
	public void setOperations(MqttOperations operations) {
		this.operations = operations;
	}

	/**
	 * Sets the default options of messages, and how long a reply may take. If this is not
	 * called: QoS 1, and the timeout of the session.
	 * @param options the options
	 */
	public void setOptions(PublishOptions options) {
		this.outbound.defaults(options);
	}

	/**
	 * Sets where the topic comes from, by default the header {@code mqtt_topic}.
	 * @param expression evaluates to a String, or to {@code null} for the default
	 */
	public void setTopicExpression(Expression expression) {
		this.outbound.topic(expression);
	}

	/**
	 * Sets where the topic comes from, by default the header {@code mqtt_topic}.
	 * @param expression evaluates to a String, or to {@code null} for the default
	 */
	public void setTopicExpressionString(String expression) {
		setTopicExpression(EXPRESSION_PARSER.parseExpression(expression));
	}

	/**
	 * Sets which headers become user properties.
	 * @param patterns names, or patterns such as {@code site-*}
	 * @see MqttTemplateMessageHandler#setUserPropertyNames(String...)
	 */
	public void setUserPropertyNames(String... patterns) {
		this.outbound.userProperties(patterns);
	}

	/**
	 * Sets what the payload of a reply is converted to, by default {@code byte[]}.
	 * @param responseType see
	 * {@link MqttOperations#request(String, Object, Class, PublishOptions)}
	 */
	public void setResponseType(Class<?> responseType) {
		setResponseType(ParameterizedTypeReference.forType(responseType));
	}

	/**
	 * Sets what the payload of a reply is converted to, by default {@code byte[]}.
	 * @param responseType see
	 * {@link MqttOperations#request(String, Object, Class, PublishOptions)}
	 */
	public void setResponseType(ParameterizedTypeReference<?> responseType) {
		this.responseType = responseType;
	}

	@Override
	public String getComponentType() {
		return "mqtt:outbound-gateway";
	}

	/** The template is observed. */
	@Override
	public boolean isObserved() {
		return false;
	}

	@Override
	protected void doInit() {
		this.outbound.beanFactory(getBeanFactory());
		if (this.operations == null) {
			this.operations = getBeanFactory().getBean(MqttOperations.class);
		}
	}

	@Override
	protected @Nullable Object handleRequestMessage(Message<?> message) {
		String topic = this.outbound.topicOf(message);
		PublishOptions options = this.outbound.requestOptionsOf(message);
		MqttOperations operations = Objects.requireNonNull(this.operations, "not initialized");
		CompletableFuture<?> reply = operations.request(topic, message.getPayload(), this.responseType, options);
		return isAsync() ? reply : await(message, topic, reply);
	}

	private static @Nullable Object await(Message<?> message, String topic, CompletableFuture<?> reply) {
		try {
			return reply.get();
		}
		catch (ExecutionException ex) {
			Throwable cause = (ex.getCause() != null) ? ex.getCause() : ex;
			throw new MessageHandlingException(message, String.valueOf(cause.getMessage()), cause);
		}
		catch (InterruptedException ex) {
			reply.cancel(false);
			Thread.currentThread().interrupt();
			throw new MessageHandlingException(message,
					"Interrupted while waiting for the reply from '" + LogText.escaped(topic) + "'", ex);
		}
	}

}
