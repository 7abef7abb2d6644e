package io.gobridge.mqtt.publish;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.messaging.converter.MessageConverter;

/**
 * Publishes over one session; each session has one template. Converts and checks on the
 * calling thread and leaves the rest to {@link OutboundMessages}.
 */
public final class MqttTemplate implements MqttOperations {

	private final OutboundMessages messages;

	private final PublishAssembly assembly;

	private final PublishObservations observations;

	private final DurablePublishing durable;

	private final @Nullable RequestFlow requests;

	/**
	 * Creates the template of a session.
	 * @param messages sends the messages of that session
	 * @param requests waits for replies in that session; {@code null} refuses requests
	 * @param converter converts payloads that are neither bytes nor text
	 * @param observations observes every publish
	 * @param durable stores durable messages
	 */
	public MqttTemplate(OutboundMessages messages, @Nullable RequestFlow requests, MessageConverter converter,
			PublishObservations observations, DurablePublishing durable) {
		this.messages = messages;
		this.requests = requests;
		this.assembly = new PublishAssembly(converter);
		this.observations = observations;
		this.durable = durable;
	}

	@Override
	public CompletableFuture<PublishResult> publish(String topic, @Nullable Object payload, PublishOptions options) {
		Objects.requireNonNull(topic, "topic");
		if (isDurable(options)) {
			return publishDurably(topic, payload, options).published();
		}
		// An expiry or a timeout says that the message is worthless when it is late.
		if (options.qos() > 0 && options.messageExpiry() == null && options.timeout() == null
				&& HandlerPublishes.isCollecting() && !Replayable.isNowhere(topic)) {
			return publishInHandler(topic, payload, options);
		}
		CompletableFuture<PublishResult> published = send(topic, payload, options, null);
		CompletableFuture<Void> unrepeated = HandlerPublishes.unrepeated();
		published.<@Nullable Void>handle((result, failure) -> {
			if (failure != null) {
				unrepeated.thenRun(() -> this.messages.report(failure));
			}
			return null;
		});
		return published;
	}

	private PublishFuture publishInHandler(String topic, @Nullable Object payload, PublishOptions options) {
		IgnoredPublish publish = new IgnoredPublish(this.messages, topic, payload, options.qos());
		PublishWatch watch = this.observations.begin(this.messages.session(), topic, options);
		PublishFuture published = watched(watch, () -> this.messages
			.send(publish.converted(this.assembly.assemble(topic, payload, options)), null, watch, null));
		publish.follow(published, HandlerPublishes.unrepeated());
		HandlerPublishes.add(publish);
		return published;
	}

	CompletableFuture<PublishResult> send(String topic, @Nullable Object payload, PublishOptions options,
			@Nullable Predicate<MqttPublishException> waitsOffline) {
		if (Replayable.isNowhere(topic)) {
			return CompletableFuture.completedFuture(discarded(topic));
		}
		PublishWatch watch = this.observations.begin(this.messages.session(), topic, options);
		return watched(watch, () -> this.messages.send(this.assembly.assemble(topic, payload, options),
				options.timeout(), watch, null, waitsOffline));
	}

	private static PublishResult discarded(String topic) {
		return new PublishResult(topic, 0, PublishResult.NO_MATCHING_SUBSCRIBERS, null);
	}

	private PublishFuture watched(@Nullable PublishWatch watch, Supplier<PublishFuture> publish) {
		try {
			return publish.get();
		}
		catch (MqttPublishException ex) {
			return this.messages.refuse(ex, watch);
		}
		catch (RuntimeException | Error ex) {
			// A converter of the application can throw anything.
			if (watch != null) {
				watch.ended(null, ex);
			}
			throw ex;
		}
	}

	@Override
	public DurablePublish publishDurably(String topic, @Nullable Object payload, PublishOptions options) {
		Objects.requireNonNull(topic, "topic");
		DurableResult result = store(topic, payload, options, HandlerPublishes.unrepeated());
		HandlerPublishes.add(result.published());
		return result.futures();
	}

	OutboundPublish assemble(String topic, Object payload, PublishOptions options) {
		return this.assembly.assemble(topic, payload, options);
	}

	boolean mayWait() {
		return this.messages.mayWait();
	}

	boolean isDurable(PublishOptions options) {
		Boolean wanted = options.durable();
		return (wanted != null) ? wanted : options.qos() > 0 && this.durable.byDefault();
	}

	/** Takes a stage that completes once nothing will repeat the publish if it fails. */
	DurableResult store(String topic, @Nullable Object payload, PublishOptions options,
			CompletionStage<Void> unrepeated) {
		if (Replayable.isNowhere(topic)) {
			DurableResult uncounted = new DurableResult((outcome) -> {
			}, null, unrepeated);
			uncounted.succeed(discarded(topic));
			return uncounted;
		}
		PublishWatch watch = this.observations.begin(this.messages.session(), topic, options);
		DurableResult result = new DurableResult(this.messages::count, watch, unrepeated);
		try {
			if (options.qos() == 0) {
				throw MqttPublishException.of(Kind.INVALID, topic,
						"is durable at QoS 0, where no broker confirms anything; use QoS 1 or 2", false, null);
			}
			this.durable.publish(this.assembly.assemble(topic, payload, options), options.timeout(), result);
		}
		catch (MqttPublishException ex) {
			this.durable.refused(ex, result);
			result.refuse(ex);
		}
		catch (RuntimeException | Error ex) {
			// A converter of the application can throw anything.
			if (watch != null) {
				watch.ended(null, ex);
			}
			throw ex;
		}
		return result;
	}

	@Override
	public <T> CompletableFuture<T> request(String topic, @Nullable Object payload,
			ParameterizedTypeReference<T> responseType, PublishOptions options) {
		Objects.requireNonNull(topic, "topic");
		RequestFlow flow = (this.requests != null) ? this.requests.inUse() : null;
		if (flow == null) {
			return MqttOperations.super.request(topic, payload, responseType, options);
		}
		OpenRequests open = flow.requests();
		String objection = flow.objection(options);
		if (objection != null) {
			return open.refuse(topic, objection);
		}
		PublishWatch watch = this.observations.begin(this.messages.session(), topic, options);
		PendingRequest<T> request = open.begin(topic, responseType.getType(), options.timeout(), watch);
		PublishOptions correlated = options.mutate().correlationData(request.correlationData).build();
		try {
			watched(watch, () -> flow.send(request, this.assembly.assemble(topic, payload, correlated),
					options.timeout(), watch))
				.whenComplete((published, failure) -> open.published(request, failure));
		}
		catch (RuntimeException | Error ex) {
			open.published(request, ex);
		}
		return request.future;
	}

	/**
	 * Returns how the requests over this session ended.
	 * @return the statistics, always up to date
	 */
	public RequestStatistics requestStatistics() {
		return (this.requests != null) ? this.requests.requests().statistics() : new RequestStatistics(() -> 0);
	}

	/**
	 * Returns what was published over this session.
	 * @return the statistics, always up to date
	 */
	public PublishStatistics statistics() {
		return this.messages.statistics();
	}

}
