package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.method.SuspendingFunction;
import io.gobridge.mqtt.route.result.ReplySink;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.route.result.StreamedReplies;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.SendTo;

/**
 * Turns the return value of a handler method into replies. If the value is asynchronous,
 * such as a future or a stream, the replies are made from its results.
 */
final class ReturnValueHandler {

	private static final Logger logger = LoggerFactory.getLogger(ReturnValueHandler.class);

	/** The approximate heap overhead of each buffered element of a stream, in bytes. */
	private static final int ELEMENT_OVERHEAD = 64;

	private final @Nullable ReplyPublisher publisher;

	private final String description;

	private final boolean suspending;

	private final boolean batch;

	private final boolean sendTo;

	private final List<SendToTopic> topics = new ArrayList<>();

	private final Set<String> warnings = ConcurrentHashMap.newKeySet();

	ReturnValueHandler(MethodTarget target, @Nullable ReplyPublisher publisher, RouteTemplates templates,
			boolean batch) {
		this.publisher = publisher;
		this.description = target.description();
		this.suspending = target.isSuspending();
		this.batch = batch;
		if (this.suspending) {
			SuspendingFunction.requireLibraries();
		}
		Class<?> type = target.returnType();
		if (Future.class.isAssignableFrom(type) && !CompletionStage.class.isAssignableFrom(type)) {
			throw new InvalidHandlerException("a " + type.getSimpleName() + " does not report when it completes",
					"Return a CompletionStage.");
		}
		SendTo annotation = AnnotatedElementUtils.findMergedAnnotation(target.declared(), SendTo.class);
		if (annotation == null) {
			annotation = AnnotatedElementUtils.findMergedAnnotation(target.type(), SendTo.class);
		}
		this.sendTo = annotation != null && type != void.class;
		if (annotation != null && publisher != null && this.sendTo) {
			for (String topic : annotation.value()) {
				if (!topic.isEmpty()) {
					this.topics.add(new SendToTopic(topic, publisher::resolveTopic, templates, this.description));
				}
			}
		}
	}

	boolean hasSendTo() {
		return this.sendTo;
	}

	/**
	 * Handles the return value of one call of the handler.
	 * @param requests the deliveries of the call
	 * @param returned the return value
	 * @return a stage whose completion the router waits for, or {@code null} if nothing
	 * is left to do
	 */
	@Nullable CompletionStage<?> handle(List<MqttDelivery> requests, Object returned) {
		if (this.suspending) {
			return ReturnValues
				.resolve(SuspendingFunction.start(returned).thenApply((value) -> process(requests, value)));
		}
		return process(requests, returned);
	}

	private @Nullable CompletionStage<?> process(List<MqttDelivery> requests, @Nullable Object returned) {
		Object value = (returned instanceof CompletableFuture) ? returned : ReturnValues.unwrap(returned);
		if (value == null) {
			return null;
		}
		if (!ReturnValues.isWork(value)) {
			return reply(requests, value);
		}
		if (this.sendTo && this.publisher != null) {
			return ReturnValues.markPublishes(value, replyWhenResolved(requests, value, this.publisher));
		}
		CompletionStage<?> stage = (value instanceof CompletionStage<?> own) ? own : ReturnValues.resolve(value);
		if (requests.get(0).responseTopic() != null) {
			stage.thenAccept((result) -> forEachOutput(result, (output) -> {
				if (!ReturnValues.isReceipt(output)) {
					warnIgnored("it is asynchronous. Add @SendTo to publish it to the response topic");
				}
			}));
		}
		return ReturnValues.markPublishes(value, stage);
	}

	private CompletionStage<?> replyWhenResolved(List<MqttDelivery> requests, Object work, ReplyPublisher target) {
		StreamedReplies stream = new StreamedReplies(new CompletableFuture<>(), new CompletableFuture<>());
		// The outcome normally completes when the handler's asynchronous work ends. If a
		// stream's replies must be sent before then, the outcome completes early, with
		// the StreamedReplies as its value.
		CompletableFuture<@Nullable Object> outcome = stream.rest().copy();
		ReplySink sink = new ReplySink(requests, (element) -> sizeOf(requests.get(0), element, target),
				(origin, elements) -> {
					List<Reply> replies = new ArrayList<>();
					forEachOutput(new ReturnValues.Elements(elements), (output) -> address(origin, output, replies));
					CompletableFuture<@Nullable Object> part = ReturnValues
						.resolve(replies.isEmpty() ? null : target.replyAll(replies));
					outcome.complete(stream);
					return stream.sender().thenCompose(part::thenCompose);
				});
		ReturnValues.resolve(work, sink)
			.thenCompose((result) -> ReturnValues.resolve(reply(requests, result)))
			.handle((last, failure) -> (failure != null) ? stream.rest().completeExceptionally(failure)
					: stream.rest().complete(last));
		return outcome;
	}

	private long sizeOf(MqttDelivery request, @Nullable Object element, ReplyPublisher target) {
		long[] bytes = { ELEMENT_OVERHEAD };
		// This reply is only measured and never sent, so any valid topic will do.
		forEachOutput(element, (output) -> bytes[0] += target.sizeOf(new Reply(request, "-", output, null)));
		return bytes[0];
	}

	private @Nullable CompletionStage<?> reply(List<MqttDelivery> requests, @Nullable Object value) {
		if (this.publisher == null) {
			warnIgnored("nothing publishes replies");
			return null;
		}
		List<Reply> replies = new ArrayList<>();
		List<?> elements = (this.batch && value != null) ? elements(value) : null;
		if (elements == null) {
			forEachOutput(value, (output) -> address(requests, output, replies));
		}
		else {
			for (int i = 0; i < elements.size(); i++) {
				List<MqttDelivery> origin = (elements.size() == requests.size()) ? List.of(requests.get(i)) : requests;
				forEachOutput(elements.get(i), (output) -> address(origin, output, replies));
			}
		}
		return replies.isEmpty() ? null : this.publisher.replyAll(replies);
	}

	private void forEachOutput(@Nullable Object value, Consumer<Object> action) {
		if (this.sendTo && value instanceof Optional<?> optional) {
			forEachOutput(optional.orElse(null), action);
		}
		else if (value != null) {
			List<?> elements = elements(value);
			if (elements != null && (value instanceof ReturnValues.Elements
					|| elements.stream().anyMatch(Message.class::isInstance))) {
				elements.forEach((element) -> forEachOutput(element, action));
			}
			else {
				action.accept(value);
			}
		}
	}

	private static @Nullable List<?> elements(Object value) {
		if (value instanceof ReturnValues.Elements elements) {
			return elements.values();
		}
		try {
			return (value instanceof Collection<?> collection) ? new ArrayList<>(collection) : null;
		}
		catch (RuntimeException ex) {
			// Treat a collection that cannot be iterated as a single value. The error
			// then occurs when the reply is converted, and counts as a failed reply
			// instead of a failed handler.
			return null;
		}
	}

	private void address(List<MqttDelivery> requests, Object value, List<Reply> replies) {
		MqttDelivery request = Collections.max(requests, Comparator.comparingInt(MqttDelivery::qos));
		Object explicit = (value instanceof Message<?> message) ? message.getHeaders().get(Reply.TOPIC_HEADER) : null;
		if (explicit != null) {
			replies.add(new Reply(request, explicit.toString(), value, null));
			return;
		}
		if (this.batch && !this.sendTo) {
			warnIgnored("a batch method needs @SendTo to publish it");
			return;
		}
		String responseTopic = Reply.responseTopic(request);
		if (responseTopic != null && requests.size() == 1) {
			replies.add(new Reply(request, responseTopic, value, null));
		}
		else if (!this.topics.isEmpty()) {
			this.topics.forEach((topic) -> replies.add(topic.reply(requests, value)));
		}
		else if (responseTopic != null) {
			replies.add(new Reply(request, responseTopic, value,
					"It is unclear which request of the batch this answers. Return one element per message."));
		}
		else {
			warnIgnored("the message has no response topic. Name a topic with @SendTo to publish it");
		}
	}

	private void warnIgnored(String reason) {
		if (this.warnings.add(reason)) {
			logger.warn("MQTT route {} returned a value, which is ignored because {}; this is logged once",
					this.description, reason);
		}
	}

}
