package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.HandlerPublishes.NotStoredException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.OutboundPublish;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.converter.SimpleMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * A template whose publishes are durable, and wait until the test stores or refuses them.
 */
public final class DurableFixture implements DurablePublishing {

	public final MqttTemplate template;

	private final List<DurableResult> results = new ArrayList<>();

	public DurableFixture() {
		ObservationRegistry registry = ObservationRegistry.create();
		registry.observationConfig().observationHandler((context) -> true);
		this.template = new MqttTemplate(new PublishFixture().messages, null, new SimpleMessageConverter(),
				PublishObservations.observing(registry, null), this);
	}

	/**
	 * Runs a handler, and returns the future that delays the acknowledgement of its
	 * message until its durable publishes are stored.
	 */
	public static CompletableFuture<Void> handle(Runnable handler) {
		HandlerPublishes handlerPublishes = HandlerPublishes.start(null);
		handler.run();
		return HandlerPublishes.stored(Objects.requireNonNull(handlerPublishes.stop()));
	}

	public static void assertNotStored(CompletableFuture<Void> settled) {
		assertThat(settled).isCompletedExceptionally();
		assertThat(catchThrowable(settled::join)).hasCauseInstanceOf(NotStoredException.class);
	}

	/** Stores the oldest waiting publish. */
	public void store() {
		this.results.remove(0).stored();
	}

	/** Refuses the oldest waiting publish. */
	public void refuse() {
		this.results.remove(0).refuse(MqttPublishException.of(Kind.NOT_STORED, "a", "was not stored", false, null));
	}

	@Override
	public boolean byDefault() {
		return true;
	}

	@Override
	public void publish(OutboundPublish publish, @Nullable Duration timeout, DurableResult result) {
		this.results.add(result);
	}

	@Override
	public void refused(MqttPublishException refusal) {
	}

}
