package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * A message that is converted once and can be sent repeatedly. Internal.
 */
public final class PreparedPublish {

	private final MqttTemplate template;

	private final OutboundPublish message;

	private final PublishOptions options;

	/**
	 * Converts a payload with the converters of a template.
	 * @param template sends the message
	 * @param topic the topic
	 * @param payload the payload
	 * @param options the options
	 * @throws MqttPublishException if no valid message results
	 */
	public PreparedPublish(MqttTemplate template, String topic, Object payload, PublishOptions options) {
		this.template = template;
		this.message = template.assemble(topic, payload, options);
		this.options = options.mutate()
			.contentType(this.message.contentType())
			.payloadIsUtf8(this.message.payloadIsUtf8())
			.build();
	}

	/**
	 * Returns whether the calling thread may wait for buffer space or a database.
	 * @param template the template to send with
	 * @return {@code false} on an event loop
	 */
	public static boolean mayWait(MqttTemplate template) {
		return template.mayWait();
	}

	/**
	 * Returns the converted message.
	 * @return the message
	 */
	public OutboundPublish message() {
		return this.message;
	}

	/**
	 * Sends the message.
	 * @param waitsOffline decides whether the message keeps waiting when it times out for
	 * lack of a connection; must not block. If it is {@code null}, such a timeout fails
	 * the message
	 * @return completes when the broker has the message or, for a durable message, when
	 * it is stored in the outbox, which has its own retries and dead letters
	 */
	public CompletableFuture<?> send(@Nullable Predicate<MqttPublishException> waitsOffline) {
		// store() counts a failed publish as a loss only after the future in its last
		// argument has completed. Pass a future that never completes: this message is a
		// handler's reply, and the route handles and counts failed replies itself.
		return this.template.isDurable(this.options)
				? this.template
					.store(this.message.topic(), this.message.payload(), this.options, new CompletableFuture<>())
					.futures()
					.stored()
				: this.template.send(this.message.topic(), this.message.payload(), this.options, waitsOffline);
	}

}
