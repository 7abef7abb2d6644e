package io.gobridge.mqtt.router.inbound;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.session.InboundFlow;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RouterFixture} whose routes get the subclass's {@link RouteConfiguration}, for
 * example its interceptors.
 */
public abstract class ConfiguredRouterFixture extends RouterFixture {

	public static final Duration BATCH_TIMEOUT = Duration.ofSeconds(5);

	private InboundFlow.@Nullable OfEpoch epoch;

	private int packetId;

	public abstract RouteConfiguration configuration();

	@Override
	public void route(MqttRouteDefinition definition) {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default", () -> {
			throw new IllegalStateException("No route converts payloads");
		}, configuration());
		registry.register(definition);
		this.routes.addAll(registry.routes("default"));
		useRoutes(this.routes, plan());
	}

	/** A batch route that cannot convert a text that ends in an exclamation mark. */
	public MqttRouteDefinitionBuilder batches(int size, Function<List<String>, @Nullable CompletionStage<?>> handler) {
		return MqttRouteDefinition.builder("r").topic("{site}/+").asyncHandler(new BatchRouteHandler() {

			@Override
			public Object read(MqttDelivery delivery) {
				converts(text(delivery));
				if (text(delivery).endsWith("!")) {
					throw new MqttConversionException("unreadable");
				}
				return text(delivery);
			}

			@Override
			public @Nullable CompletionStage<?> handle(List<Object> elements) {
				List<String> texts = elements.stream().map(Object::toString).toList();
				ConfiguredRouterFixture.this.handled.add(String.join(" ", texts));
				return handler.apply(texts);
			}

		}).batch(new MqttBatch(size, BATCH_TIMEOUT));
	}

	public void converts(String text) {
	}

	/**
	 * Delivers each text on the topic {@code a/} plus its first letter, and runs the
	 * handlers.
	 */
	public void accept(String... texts) {
		if (this.epoch == null) {
			this.epoch = open(1, false);
		}
		for (String text : texts) {
			this.epoch.accept(delivered("a/" + text.charAt(0), text, 1), ++this.packetId, NONE);
		}
		runLanes();
	}

	public RouteRegistration registration() {
		return this.routes.get(0);
	}

	public static String text(MqttDelivery delivery) {
		return new String(delivery.payload(), StandardCharsets.UTF_8);
	}

}
