package io.gobridge.mqtt.integration;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishFuture;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

import org.springframework.expression.Expression;
import org.springframework.integration.IntegrationPatternType;
import org.springframework.integration.channel.AbstractSubscribableChannel;
import org.springframework.integration.core.MessagingTemplate;
import org.springframework.integration.handler.AbstractMessageHandler;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandlingException;
import org.springframework.messaging.support.ErrorMessage;
import org.springframework.messaging.support.MessageBuilder;

/**
 * An outbound channel adapter that publishes through the template of a session.
 * Thread-safe.
 * <p>
 * By default it waits for the answer of the broker: when the flow returns, the message
 * has been published. A failed publish throws a {@link MessageHandlingException} whose
 * cause is an {@link io.gobridge.mqtt.publish.MqttPublishException}. With
 * {@link #setAsync(boolean)} it returns at once, and a failure goes to the failure
 * channel as an {@link ErrorMessage} with the original message, or to the log if there is
 * no such channel. Messages that the broker has confirmed go to the success channel, if
 * there is one, with the header {@link #PUBLISH_RESULT}. In asynchronous mode both
 * channels are used on the threads that run the callbacks of the template.
 * <p>
 * Topic, QoS and RETAIN come from expressions, by default the headers {@code mqtt_topic},
 * {@code mqtt_qos} and {@code mqtt_retained}, or else from the defaults. The headers for
 * content type, response topic, correlation data and message expiry become properties,
 * and so do those named by {@link #setUserPropertyNames(String...)}. An invalid message
 * causes an {@link InvalidOutboundMessageException}, before anything is sent.
 * <p>
 * Observed as {@code gobridge.mqtt.publish}, and not a second time by Spring Integration.
 */
public class MqttTemplateMessageHandler extends AbstractMessageHandler {

	/** Header of messages on the success channel: the {@link PublishResult}. */
	public static final String PUBLISH_RESULT = "mqtt_publishResult";

	private final OutboundMessage outbound;

	private final MessagingTemplate messagingTemplate = new MessagingTemplate();

	private @Nullable MqttOperations operations;

	private boolean async;

	private @Nullable MessageChannel successChannel;

	private @Nullable String successChannelName;

	private @Nullable MessageChannel failureChannel;

	private @Nullable String failureChannelName;

	/**
	 * Creates a handler that finds the primary template in its bean factory.
	 * @param defaultTopic the topic of messages that do not name one, or {@code null}
	 * @throws io.gobridge.mqtt.topic.InvalidTopicNameException if the topic cannot be
	 * published to
	 */
	public MqttTemplateMessageHandler(@Nullable String defaultTopic) {
		this.outbound = new OutboundMessage(defaultTopic);
	}

	/**
	 * Creates a handler.
	 * @param operations publishes the messages
	 * @param defaultTopic the topic of messages that do not name one, or {@code null}
	 * @throws io.gobridge.mqtt.topic.InvalidTopicNameException if the topic cannot be
	 * published to
	 */
	public MqttTemplateMessageHandler(MqttOperations operations, @Nullable String defaultTopic) {
		this(defaultTopic);
		this.operations = operations;
	}

	/**
	 * Sets the template that publishes, by default that of the primary session.
	 * @param operations the template
	 */
	public void setOperations(MqttOperations operations) {
		this.operations = operations;
	}

	/**
	 * Sets the default options of messages. If this is not called: QoS 1, not retained.
	 * @param options the options
	 */
	public void setOptions(PublishOptions options) {
		this.outbound.defaults(options);
	}

	/**
	 * Sets the QoS of messages that do not specify one.
	 * @param qos 0, 1 or 2
	 */
	public void setDefaultQos(int qos) {
		this.outbound.defaults(this.outbound.defaults().mutate().qos(qos).build());
	}

	/**
	 * Sets whether messages are retained by default.
	 * @param retained whether the broker keeps the message
	 */
	public void setDefaultRetained(boolean retained) {
		this.outbound.defaults(this.outbound.defaults().mutate().retain(retained).build());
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
	 * Sets where the QoS comes from, by default the header {@code mqtt_qos}.
	 * @param expression evaluates to an Integer, or to {@code null} for the default
	 */
	public void setQosExpression(Expression expression) {
		this.outbound.qos(expression);
	}

	/**
	 * Sets where the QoS comes from, by default the header {@code mqtt_qos}.
	 * @param expression evaluates to an Integer, or to {@code null} for the default
	 */
	public void setQosExpressionString(String expression) {
		setQosExpression(EXPRESSION_PARSER.parseExpression(expression));
	}

	/**
	 * Sets where RETAIN comes from, by default the header {@code mqtt_retained}.
	 * @param expression evaluates to a Boolean, or to {@code null} for the default
	 */
	public void setRetainedExpression(Expression expression) {
		this.outbound.retained(expression);
	}

	/**
	 * Sets where RETAIN comes from, by default the header {@code mqtt_retained}.
	 * @param expression evaluates to a Boolean, or to {@code null} for the default
	 */
	public void setRetainedExpressionString(String expression) {
		setRetainedExpression(EXPRESSION_PARSER.parseExpression(expression));
	}

	/**
	 * Sets which headers become user properties: those whose name matches and whose value
	 * is a String. By default there are none. Headers with a special meaning never do.
	 * @param patterns names, or patterns such as {@code site-*}
	 */
	public void setUserPropertyNames(String... patterns) {
		this.outbound.userProperties(patterns);
	}

	/**
	 * Sets whether to return without waiting for the answer of the broker.
	 * @param async whether failures go to the failure channel instead of the caller
	 */
	public void setAsync(boolean async) {
		this.async = async;
	}

	/**
	 * Sets the channel for messages that the broker has confirmed, with the header
	 * {@link #PUBLISH_RESULT}. There is none by default.
	 * @param successChannel the channel
	 */
	public void setSuccessChannel(MessageChannel successChannel) {
		this.successChannel = successChannel;
	}

	/**
	 * Sets the success channel by name, resolved at the first message.
	 * @param successChannelName the name of a channel bean
	 */
	public void setSuccessChannelName(String successChannelName) {
		this.successChannelName = successChannelName;
	}

	/**
	 * Sets the channel that receives an {@link ErrorMessage} for each failed publish when
	 * this adapter is asynchronous. By default failures are logged.
	 * @param failureChannel the channel
	 */
	public void setFailureChannel(MessageChannel failureChannel) {
		this.failureChannel = failureChannel;
	}

	/**
	 * Sets the failure channel by name, resolved at the first failure.
	 * @param failureChannelName the name of a channel bean
	 */
	public void setFailureChannelName(String failureChannelName) {
		this.failureChannelName = failureChannelName;
	}

	@Override
	public String getComponentType() {
		return "mqtt:outbound-template";
	}

	@Override
	public IntegrationPatternType getIntegrationPatternType() {
		return IntegrationPatternType.outbound_channel_adapter;
	}

	/** The template is observed. */
	@Override
	public boolean isObserved() {
		return false;
	}

	@Override
	protected void onInit() {
		super.onInit();
		this.outbound.beanFactory(getBeanFactory());
		this.messagingTemplate.setBeanFactory(getBeanFactory());
		if (this.operations == null) {
			this.operations = getBeanFactory().getBean(MqttOperations.class);
		}
	}

	@Override
	protected void handleMessageInternal(Message<?> message) {
		String topic = this.outbound.topicOf(message);
		PublishOptions options = this.outbound.optionsOf(message);
		MqttOperations operations = Objects.requireNonNull(this.operations, "not initialized");
		CompletableFuture<PublishResult> result = operations.publish(topic, message.getPayload(), options);
		if (this.async) {
			BiConsumer<@Nullable PublishResult, @Nullable Throwable> completion = (value, failure) -> completed(message,
					topic, result, value, failure);
			if (this.failureChannel == null && this.failureChannelName == null
					&& result instanceof PublishFuture publish) {
				// The flow never learns of a failure, so its route has to take care of
				// it.
				publish.watch(completion);
			}
			else {
				result.whenComplete(completion);
			}
			return;
		}
		succeeded(message, await(message, topic, result));
	}

	private PublishResult await(Message<?> message, String topic, CompletableFuture<PublishResult> result) {
		try {
			return result.get();
		}
		catch (ExecutionException ex) {
			throw failure(message, topic, (ex.getCause() != null) ? ex.getCause() : ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new MessageHandlingException(message,
					"Interrupted while waiting for the broker to answer the publish to '" + LogText.escaped(topic)
							+ "'",
					ex);
		}
	}

	private static MessageHandlingException failure(Message<?> message, String topic, Throwable cause) {
		return new MessageHandlingException(message,
				"The publish to '" + LogText.escaped(topic) + "' failed: " + cause.getMessage(), cause);
	}

	private void completed(Message<?> message, String topic, CompletableFuture<?> future,
			@Nullable PublishResult result, @Nullable Throwable failure) {
		try {
			if (result != null) {
				succeeded(message, result);
			}
			else if (failure != null && report(message, topic, failure)) {
				// Marks the failure as seen, so that it does not fail a route's message.
				future.exceptionally((seen) -> null);
			}
		}
		catch (RuntimeException ex) {
			this.logger.error(FlowFailures.withoutMessage(ex),
					() -> "The success or failure channel failed after the publish to '" + LogText.escaped(topic)
							+ "' in " + this);
			FlowErrorInterceptor.ROUTES.failed(message, ex);
		}
	}

	private void succeeded(Message<?> message, PublishResult result) {
		MessageChannel channel = channel(this.successChannel, this.successChannelName);
		if (channel != null) {
			this.messagingTemplate.send(channel,
					MessageBuilder.fromMessage(message).setHeader(PUBLISH_RESULT, result).build());
		}
	}

	/** Returns whether the failure channel has taken the failure. */
	private boolean report(Message<?> message, String topic, Throwable failure) {
		MessageChannel channel = channel(this.failureChannel, this.failureChannelName);
		if (channel == null) {
			this.logger.error(failure, () -> "The publish to '" + LogText.escaped(topic) + "' failed in " + this
					+ "; set a failure channel to handle such messages");
			FlowErrorInterceptor.ROUTES.failed(message, failure);
			return false;
		}
		this.messagingTemplate.send(channel, new ErrorMessage(failure(message, topic, failure), message));
		// A broadcast to nobody succeeds.
		return !(channel instanceof AbstractSubscribableChannel subscribable && subscribable.getSubscriberCount() == 0);
	}

	private @Nullable MessageChannel channel(@Nullable MessageChannel channel, @Nullable String name) {
		return (channel == null && name != null) ? getChannelResolver().resolveDestination(name) : channel;
	}

}
