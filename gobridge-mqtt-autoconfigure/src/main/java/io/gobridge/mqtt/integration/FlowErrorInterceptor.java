package io.gobridge.mqtt.integration;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.PublishSubscribeChannel;
import org.springframework.integration.context.IntegrationContextUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.support.ExecutorChannelInterceptor;
import org.springframework.messaging.support.InterceptableChannel;

/**
 * Rejects a delivery with manual acknowledgement whose integration flow failed on another
 * thread. Executors and pollers report such a failure only to the global error channel.
 * Left unacknowledged, the delivery would hold back all later acknowledgements of the
 * session.
 */
final class FlowErrorInterceptor implements ExecutorChannelInterceptor {

	/** The interceptor for integration flows that begin with an MQTT route. */
	static final FlowErrorInterceptor ROUTES = new FlowErrorInterceptor((headers) -> (headers
		.get(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK) instanceof DeliveryAcknowledgment callback)
				? callback : null);

	/** Finds the delivery that a message belongs to. */
	private final Function<MessageHeaders, @Nullable DeliveryAcknowledgment> callbacks;

	/**
	 * For each failure, how many asynchronous subscribers of the error channel have
	 * finished handling it.
	 */
	private final Map<MessagingException, Integer> finished = Collections.synchronizedMap(new WeakHashMap<>());

	FlowErrorInterceptor(Function<MessageHeaders, @Nullable DeliveryAcknowledgment> callbacks) {
		this.callbacks = callbacks;
	}

	/**
	 * Adds this interceptor to the global error channel, once, if that is a direct or
	 * publish-subscribe channel. Other channels are not intercepted, because their error
	 * flow may still acknowledge or reject the message at any later time.
	 */
	void install(BeanFactory beanFactory) {
		String name = IntegrationContextUtils.ERROR_CHANNEL_BEAN_NAME;
		if (beanFactory.containsBean(name) && beanFactory.getBean(name) instanceof InterceptableChannel channel
				&& (channel instanceof DirectChannel || channel instanceof PublishSubscribeChannel)
				&& !channel.getInterceptors().contains(this)) {
			channel.addInterceptor(this);
		}
	}

	@Override
	public void afterSendCompletion(Message<?> error, MessageChannel channel, boolean sent,
			@Nullable Exception errorFlowFailure) {
		if (error.getPayload() instanceof MessagingException failure && failure.getFailedMessage() != null
				&& !(sent && handsOver(channel))) {
			DeliveryAcknowledgment callback = this.callbacks.apply(failure.getFailedMessage().getHeaders());
			if (callback != null && errorFlowFailure != null) {
				callback.errorFlowFailed(failure);
			}
			else if (callback != null) {
				callback.failed(failure);
			}
		}
	}

	@Override
	public void afterMessageHandled(Message<?> error, MessageChannel channel, MessageHandler handler,
			@Nullable Exception errorFlowFailure) {
		if (error.getPayload() instanceof MessagingException failure && failure.getFailedMessage() != null
				&& channel instanceof PublishSubscribeChannel broadcast
				&& this.finished.merge(failure, 1, Integer::sum) >= broadcast.getSubscriberCount()) {
			this.finished.remove(failure);
			failed(failure.getFailedMessage(), failure);
		}
	}

	/** Whether a send to the channel returns before the message is handled. */
	private static boolean handsOver(MessageChannel channel) {
		// Reflection, because the channel has no getter for its executor.
		return channel instanceof PublishSubscribeChannel broadcast && broadcast.getSubscriberCount() > 0
				&& new DirectFieldAccessor(channel).getPropertyValue("executor") != null;
	}

	/**
	 * Reports a failure to the message's delivery, if the message has one. Adapters call
	 * this for a failure that is sent to no error channel.
	 */
	void failed(Message<?> message, Throwable failure) {
		DeliveryAcknowledgment callback = this.callbacks.apply(message.getHeaders());
		if (callback != null) {
			callback.failed(failure);
		}
	}

	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.reflection()
				.registerTypeIfPresent(classLoader, "org.springframework.integration.channel.AbstractExecutorChannel",
						MemberCategory.ACCESS_DECLARED_FIELDS);
		}

	}

}
