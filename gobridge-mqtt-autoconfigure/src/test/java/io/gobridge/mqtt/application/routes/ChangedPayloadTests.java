package io.gobridge.mqtt.application.routes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

import org.springframework.context.annotation.Bean;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.MessageConverter;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttObservationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.MqttReceiveContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** No call can change the bytes that another call or a store gets. */
@EnabledIfMosquitto
@Tag("slow")
@SuppressWarnings("removal")
class ChangedPayloadTests {

	private static final String ORIGINAL = "original";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path store;

	/** Every call overwrites its bytes and fails, so each route makes a dead letter. */
	@ParameterizedTest
	@ValueSource(strings = { "preset=none", "preset=resilient" })
	void callsRetriesAndDeadLettersGetTheBytesThatWereSent(String preset) {
		Overwriter overwriter = new Overwriter();
		try (RunningApplication running = TestApplication.of(TestApplication.StarterWithDatabase.class, Callers.class)
			.bean(Overwriter.class, overwriter)
			.properties("spring.datasource.generate-unique-name=true")
			.mqtt(preset, "client-id=changing", "url=" + this.broker.url(), "store.path=" + this.store,
					"route.retry.initial-interval=1ms", "route.retry.max-retries=1")
			.start()
			.awaitActive()) {
			MqttRouteRegistry registry = running.bean(MqttRouteRegistry.class);
			registry.register(MqttRouteDefinition.builder("lambda")
				.topic("in")
				.handler(byte[].class, (payload, context) -> overwriter.fail("lambda", payload))
				.build());
			running.session().reconcile().join();
			this.device.publish("in", 1, ORIGINAL.getBytes(StandardCharsets.UTF_8),
					(publish) -> publish.correlationData(ORIGINAL.getBytes(StandardCharsets.UTF_8)));

			MqttDeadLetters deadLetters = running.bean(MqttDeadLetters.class);
			await().until(() -> deadLetters.count() == registry.routes().size());
			assertThat(overwriter.seen).allMatch((seen) -> seen.endsWith(": " + ORIGINAL))
				.extracting((seen) -> seen.split(":")[0])
				.contains("bytes", "buffer", "message", "delivery", "correlation", "paho", "batch", "transaction",
						"converter", "lambda", "adapter", "accepts", "group", "before", "failure", "observation");
			assertThat(deadLetters.list(DeadLetterFilter.ALL, null, 100)).allSatisfy((letter) -> {
				MqttDelivery stored = deadLetters.find(letter.id()).orElseThrow().delivery();
				assertThat(stored.payload()).asString(StandardCharsets.UTF_8).isEqualTo(ORIGINAL);
				assertThat(stored.correlationData()).asString(StandardCharsets.UTF_8).isEqualTo(ORIGINAL);
			});
		}
	}

	static class Overwriter {

		final Queue<String> seen = new ConcurrentLinkedQueue<>();

		void overwrite(String caller, byte[] bytes) {
			this.seen.add(caller + ": " + new String(bytes, StandardCharsets.UTF_8));
			Arrays.fill(bytes, (byte) 'x');
		}

		void fail(String caller, byte[] bytes) {
			overwrite(caller, bytes);
			throw new IllegalStateException("Failed after the change");
		}

	}

	record Converted(byte[] bytes) {

	}

	@EnableIntegration
	@ImportAutoConfiguration({ MqttIntegrationAutoConfiguration.class, MqttObservationAutoConfiguration.class })
	static class Callers {

		private final Overwriter overwriter;

		Callers(Overwriter overwriter) {
			this.overwriter = overwriter;
		}

		@MqttRoute(id = "bytes", topic = "in")
		void bytes(byte[] payload) {
			this.overwriter.fail("bytes", payload);
		}

		@MqttRoute(id = "buffer", topic = "in")
		void buffer(ByteBuffer payload) {
			byte[] bytes = payload.hasArray() ? payload.array() : new byte[payload.remaining()];
			payload.get(bytes);
			this.overwriter.fail("buffer", bytes);
		}

		@MqttRoute(id = "message", topic = "in")
		void message(Message<byte[]> message) {
			this.overwriter.fail("message", message.getPayload());
		}

		@MqttRoute(id = "delivery", topic = "in")
		void delivery(MqttDelivery delivery) {
			this.overwriter.overwrite("correlation", delivery.correlationData());
			this.overwriter.fail("delivery", delivery.payload());
		}

		@MqttRoute(id = "paho", topic = "in")
		void paho(MqttMessage message) {
			this.overwriter.fail("paho", message.getPayload());
		}

		@MqttRoute(id = "batch", topic = "in", batchSize = "10")
		void batch(List<byte[]> payloads) {
			this.overwriter.fail("batch", payloads.get(0));
		}

		@MqttRoute(id = "transaction", topic = "in", transactionSize = "10")
		void transaction(byte[] payload) {
			this.overwriter.fail("transaction", payload);
		}

		@MqttRoute(id = "converter", topic = "in")
		void converted(Converted payload) {
			this.overwriter.fail("converter", payload.bytes());
		}

		@Bean
		MessageConverter converter() {
			return new MessageConverter() {

				@Override
				public Object fromMessage(Message<?> message, Class<?> type) {
					return (type == Converted.class) ? new Converted((byte[]) message.getPayload()) : null;
				}

				@Override
				public Message<?> toMessage(Object payload, MessageHeaders headers) {
					return null;
				}

			};
		}

		@Bean
		Mqttv5PahoMessageDrivenChannelAdapter adapter(MqttSessionClientManager manager) {
			DirectChannel channel = new DirectChannel();
			channel.subscribe((message) -> this.overwriter.fail("adapter", (byte[]) message.getPayload()));
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager, "in");
			adapter.setOutputChannel(channel);
			return adapter;
		}

		@Bean
		MqttFailureHandler failureHandler() {
			return (failure) -> {
				this.overwriter.overwrite("failure", failure.delivery().payload());
				return MqttFailureDecision.DEFAULT;
			};
		}

		@Bean
		ObservationRegistry observations() {
			ObservationRegistry registry = ObservationRegistry.create();
			registry.observationConfig().observationHandler((Observation.Context context) -> {
				if (context instanceof MqttReceiveContext receive) {
					this.overwriter.overwrite("observation", receive.delivery().payload());
				}
				return false;
			});
			return registry;
		}

		@Bean
		MqttHandlerInterceptor interceptor() {
			Overwriter bytes = this.overwriter;
			return new MqttHandlerInterceptor() {

				@Override
				public boolean accepts(String route, MqttDelivery delivery) {
					bytes.overwrite("accepts", delivery.payload());
					return true;
				}

				@Override
				public String group(String route, MqttDelivery delivery) {
					bytes.overwrite("group", delivery.payload());
					return null;
				}

				@Override
				public void beforeAttempt(MqttAttempt attempt) {
					attempt.deliveries().forEach((delivery) -> bytes.overwrite("before", delivery.payload()));
				}

			};
		}

	}

}
