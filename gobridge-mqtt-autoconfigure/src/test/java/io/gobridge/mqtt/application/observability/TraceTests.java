package io.gobridge.mqtt.application.observability;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The trace of a message goes on in what its handler publishes.
 */
@Timeout(300)
class TraceTests {

	private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

	private static final String CAME = "00-" + TRACE + "-00f067aa0ba902b7-01";

	private static final String GOES_ON = "00-" + TRACE + "-000000000000000f-01";

	private final ApplicationContextRunner contextRunner = TestApplication
		.runner(MqttObservationAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.client-id=traced", "gobridge.mqtt.session.mode=ephemeral");

	private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

	private final AtomicReference<MqttOperations> template = new AtomicReference<>();

	@Test
	void withATracerWhatAHandlerPublishesIsAPartOfTheTrace() {
		run(true, (connection) -> {
			assertThat(published(connection, "out/published")).containsExactly(Map.entry("traceparent", GOES_ON));
			assertThat(published(connection, "out/replied")).containsExactly(Map.entry("traceparent", GOES_ON));
		});
		assertThat(this.meters.get("gobridge.mqtt.publish").tag("session", "default").timer().count()).isEqualTo(3);
	}

	@Test
	void withoutATracerTheTraceGoesOnUnchanged() {
		run(false, (connection) -> {
			assertThat(published(connection, "out/published")).containsExactly(Map.entry("traceparent", CAME),
					Map.entry("tracestate", "a=1"));
			assertThat(published(connection, "out/replied")).containsExactly(Map.entry("traceparent", CAME),
					Map.entry("tracestate", "a=1"));
		});
	}

	@Test
	void whatTheApplicationSetsItselfStays() {
		run(true, (connection) -> assertThat(published(connection, "out/own"))
			.containsExactly(Map.entry("traceparent", "own")));
	}

	@Test
	void whatIsPublishedOutsideOfAHandlerCarriesNoTraceOfAMessage() {
		run(false, (connection) -> {
			Objects.requireNonNull(this.template.get()).publish("out/side", "b");
			assertThat(published(connection, "out/side")).isEmpty();
		});
	}

	/**
	 * Runs an application that is sent one traced request.
	 */
	private void run(boolean tracer, Consumer<ScriptedConnection> assertions) {
		ObservationRegistry registry = ObservationRegistry.create();
		registry.observationConfig()
			.observationHandler(DefaultMeterObservationHandler.builder(this.meters)
				.includeActiveObservationLongTaskTimer(true)
				.build());
		if (tracer) {
			registry.observationConfig().observationHandler(new Receiving()).observationHandler(new Sending());
		}
		try (ScriptedBroker broker = ScriptedBroker.run()
			.respondWith(Responder.acknowledging().or(Responder.standard()))) {
			this.contextRunner.withPropertyValues("gobridge.mqtt.url=" + broker.url())
				.withBean(ObservationRegistry.class, () -> registry)
				.withBean(Traced.class)
				.run((context) -> {
					awaitActive(context);
					this.template.set(context.getBean(MqttOperations.class));
					ScriptedConnection connection = broker.accept();
					connection.send(Packets.publish("in")
						.qos(1, 1)
						.with(Property.RESPONSE_TOPIC, "out/replied")
						.userProperty("traceparent", CAME)
						.userProperty("tracestate", "a=1")
						.build());
					connection.awaitPacket("PUBACK", (packet) -> packet.type() == PacketType.PUBACK);
					assertions.accept(connection);
				});
		}
	}

	private static List<Object> published(ScriptedConnection connection, String topic) {
		return connection
			.awaitPacket(topic,
					(packet) -> packet.type() == PacketType.PUBLISH && packet.publish().topic().equals(topic))
			.publish()
			.properties()
			.all(Property.USER_PROPERTY);
	}

	static final class Traced {

		private final MqttOperations template;

		Traced(MqttOperations template) {
			this.template = template;
		}

		@MqttRoute(id = "traced", topic = "in")
		String handle(String payload) {
			this.template.publish("out/published", "a").join();
			this.template.publish("out/own", "a", PublishOptions.builder().userProperty("traceparent", "own").build())
				.join();
			return "reply";
		}

	}

	/**
	 * Takes a trace from where it comes, as the handlers of Micrometer Tracing do.
	 */
	private static final class Receiving implements ObservationHandler<ReceiverContext<Object>> {

		@Override
		public void onStart(ReceiverContext<Object> context) {
			String header = context.getGetter().get(Objects.requireNonNull(context.getCarrier()), "traceparent");
			context.put("trace", (header != null) ? header.split("-")[1] : "none");
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof ReceiverContext;
		}

	}

	/**
	 * Gives the trace of the parent to where it goes.
	 */
	private static final class Sending implements ObservationHandler<SenderContext<Object>> {

		@Override
		public void onStart(SenderContext<Object> context) {
			ObservationView parent = context.getParentObservation();
			String trace = (parent != null) ? parent.getContextView().getOrDefault("trace", "none") : "none";
			context.getSetter().set(context.getCarrier(), "traceparent", "00-" + trace + "-000000000000000f-01");
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof SenderContext;
		}

	}

}
