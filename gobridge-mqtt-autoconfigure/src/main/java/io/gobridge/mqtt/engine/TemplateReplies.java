package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PreparedPublish;
import io.gobridge.mqtt.route.Reply;
import io.gobridge.mqtt.route.ReplyPublisher;
import io.gobridge.mqtt.router.failure.PendingReplies;

import org.springframework.util.StringValueResolver;
import org.springframework.util.function.SingletonSupplier;

/**
 * Publishes what a handler returned over the session that the request came from (MQTT 5,
 * section 4.10).
 */
public final class TemplateReplies implements ReplyPublisher {

	private final Supplier<SessionEngines> engines;

	private final StringValueResolver placeholders;

	public TemplateReplies(Supplier<SessionEngines> engines, StringValueResolver placeholders) {
		this.engines = SingletonSupplier.of(engines);
		this.placeholders = placeholders;
	}

	@Override
	public CompletionStage<?> reply(MqttDelivery request, Object value) {
		String topic = Reply.responseTopic(request);
		if (topic == null) {
			return CompletableFuture.completedFuture(null);
		}
		Reply reply = new Reply(request, topic, value, null);
		return template(request).publish(topic, reply.payload(), reply.options());
	}

	@Override
	public CompletionStage<?> replyAll(List<Reply> replies) {
		return CompletableFuture.completedFuture(new PendingReplies(template(replies.get(0).request()), replies));
	}

	@Override
	public long sizeOf(Reply reply) {
		if (reply.value() instanceof byte[] bytes) {
			return bytes.length;
		}
		if (reply.value() instanceof String text) {
			return text.length();
		}
		try {
			return new PreparedPublish(template(reply.request()), reply.topic(), reply.payload(), reply.options())
				.message()
				.memorySize();
		}
		catch (RuntimeException | StackOverflowError ex) {
			// It may be of any size, so it is not held. Sending it reports the failure.
			return Integer.MAX_VALUE;
		}
	}

	@Override
	public String resolveTopic(String topic) {
		return Objects.requireNonNullElse(this.placeholders.resolveStringValue(topic), "");
	}

	private MqttTemplate template(MqttDelivery request) {
		// A message from a retired session is named "<session>/<client>".
		return this.engines.get().get(request.session().split("/")[0]).assembly().outbound.sessionTemplate;
	}

}
