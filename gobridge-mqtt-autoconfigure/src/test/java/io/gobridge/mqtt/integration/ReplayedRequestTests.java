package io.gobridge.mqtt.integration;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.outbound.Mqttv5PahoMessageHandler;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Redrives a live and a replayed request to each kind of responder. Only the live request
 * is answered.
 */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("removal")
class ReplayedRequestTests {

	private static final List<String> RESPONDERS = List.of("value", "sendTo", "future", "batch", "flow", "paho",
			"byHand", "durably");

	@Test
	void noResponderAnswersOrFails(@TempDir Path directory, CapturedOutput log) {
		List<String> letters;
		try (EmbeddedStore embedded = new EmbeddedStore(directory)) {
			EmbeddedDeadLetterStore store = new EmbeddedDeadLetterStore(embedded, 100, "gobridge.mqtt.");
			letters = Stream.concat(RESPONDERS.stream(), Stream.of("forward"))
				.flatMap((topic) -> Stream.of(message(topic, "replayed", "out/answer").replayedBy(7),
						message(topic, "live", "out/answer")))
				.map((message) -> write(store, message))
				.collect(Collectors.toList());
			letters.add(write(store, message("sendTo", "no request", null).replayedBy(7)));
		}
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient caller = TestClient.connect(broker.port());
				RunningApplication running = TestApplication.of(TestApplication.Starter.class, Responders.class)
					.mqtt("client-id=responder", "url=" + broker.url(), "store.path=" + directory,
							"publish.outbox.store=embedded")
					.start()
					.awaitActive()) {
			caller.subscribe("out/#", 1);
			int started = log.getAll().length();

			letters.forEach((id) -> assertThat(running.bean(MqttDeadLetters.class).redrive(id).join().outcome())
				.as("the redrive of " + id)
				.isEqualTo(RedriveResult.Outcome.HANDLED));

			await().until(() -> caller.messages().stream().anyMatch((each) -> each.topic().equals("out/other")));
			assertThat(caller.messages())
				.extracting((each) -> each.topic() + " " + each.payload()
						+ each.publish().getResponseTopic().map((topic) -> " for " + topic).orElse(""))
				.containsExactly("out/answer live", "out/answer live", "out/answer live", "out/answer live",
						"out/answer live", "out/answer live", "out/answer live", "out/answer/durably live",
						"out/next replayed", "out/next live for out/answer", "out/other no request");
			assertThat(log.getAll().substring(started)).doesNotContain("WARN", "ERROR");
			assertThat(broker.log()).doesNotContain("$gobridge");
		}
	}

	private static StoredDelivery message(String topic, String payload, String responseTopic) {
		return new StoredDelivery(topic, payload.getBytes(StandardCharsets.UTF_8), 1, false, false, null, responseTopic,
				null, null, false, UserProperties.empty(), List.of(), "default", Instant.now());
	}

	private static String write(EmbeddedDeadLetterStore store, StoredDelivery message) {
		DeadLetter letter = DeadLetter.of(message, DeadLetterCode.HANDLER_FAILED, Instant.now()).build();
		store.write(letter).join();
		return letter.id();
	}

	@EnableIntegration
	@ImportAutoConfiguration(MqttIntegrationAutoConfiguration.class)
	static class Responders {

		private static final String RESPONSE_TOPIC = "headers['mqtt_responseTopic']";

		@Autowired
		MqttOperations mqtt;

		@MqttRoute(topic = "value")
		String value(String request) {
			return request;
		}

		@MqttRoute(topic = "sendTo")
		@SendTo("out/other")
		String sendTo(String request) {
			return request;
		}

		@MqttRoute(topic = "future")
		@SendTo
		CompletableFuture<String> future(String request) {
			return CompletableFuture.supplyAsync(() -> request);
		}

		@MqttRoute(topic = "batch", batchSize = "10")
		@SendTo
		List<String> batch(List<String> requests) {
			return requests;
		}

		@MqttRoute(topic = "byHand")
		void byHand(String request, @Header("mqtt_responseTopic") String responseTopic) {
			this.mqtt.publish(responseTopic, request);
		}

		@MqttRoute(topic = "durably")
		void durably(String request, MqttDelivery delivery) {
			this.mqtt.publishDurably(delivery.responseTopic() + "/durably", request, PublishOptions.builder().build())
				.published()
				.join();
		}

		@Bean
		IntegrationFlow flow() {
			return IntegrationFlow.from(Mqtt.inboundRoute("flow"))
				.enrichHeaders((headers) -> headers.headerExpression("mqtt_topic", RESPONSE_TOPIC))
				.headerFilter("mqtt_responseTopic")
				.handle(Mqtt.outbound())
				.get();
		}

		@Bean
		IntegrationFlow paho(MqttSessionClientManager manager) {
			Mqttv5PahoMessageHandler handler = new Mqttv5PahoMessageHandler(manager);
			handler.setDefaultQos(1);
			return IntegrationFlow.from(new Mqttv5PahoMessageDrivenChannelAdapter(manager, "paho"))
				.enrichHeaders((headers) -> headers.headerExpression("mqtt_topic", RESPONSE_TOPIC))
				.headerFilter("mqtt_responseTopic")
				.handle(handler)
				.get();
		}

		@Bean
		IntegrationFlow forward() {
			return IntegrationFlow.from(Mqtt.inboundRoute("forward")).handle(Mqtt.outbound("out/next")).get();
		}

	}

}
