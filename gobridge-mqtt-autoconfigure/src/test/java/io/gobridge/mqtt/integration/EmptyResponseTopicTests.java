package io.gobridge.mqtt.integration;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

import org.springframework.context.annotation.Bean;
import org.springframework.integration.channel.FixedSubscriberChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.integration.mqtt.support.MqttHeaders;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.MqttRoute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An empty Response Topic counts as none. */
@SuppressWarnings("removal")
class EmptyResponseTopicTests {

	@ParameterizedTest
	@ValueSource(strings = { "preset=none", "preset=resilient" })
	void pahosMessageAndTheAdapterGetNone(String preset, @TempDir Path store) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(Responder.standard());
				RunningApplication running = TestApplication.of(TestApplication.Starter.class, Receivers.class)
					.mqtt(preset, "client-id=answering", "url=" + broker.url(), "store.path=" + store)
					.start()
					.awaitActive()) {
			running.session().reconcile().join();
			broker.accept()
				.send(Packets.publish("in").qos(1, 1).payload("1").with(Property.RESPONSE_TOPIC, "").build());
			await().untilAsserted(() -> assertThat(running.bean(Receivers.class).seen)
				.containsExactlyInAnyOrder("paho null", "adapter null", "delivery null"));
		}
	}

	@Test
	void aStoredMessageHasNoneEither() {
		assertThat(CallDelivery
			.of(new StoredDelivery("in", new byte[0], 1, false, false, null, "", null, null, false,
					UserProperties.empty(), List.of(), "default", Instant.EPOCH))
			.responseTopic()).isNull();
	}

	@EnableIntegration
	@ImportAutoConfiguration(MqttIntegrationAutoConfiguration.class)
	static class Receivers {

		final Queue<String> seen = new ConcurrentLinkedQueue<>();

		@MqttRoute(id = "paho", topic = "in")
		void paho(MqttMessage message) {
			this.seen.add("paho " + message.getProperties().getResponseTopic());
		}

		@MqttRoute(id = "delivery", topic = "in")
		void delivery(MqttDelivery delivery) {
			this.seen.add("delivery " + delivery.responseTopic());
		}

		@Bean
		Mqttv5PahoMessageDrivenChannelAdapter adapter(MqttSessionClientManager manager) {
			Mqttv5PahoMessageDrivenChannelAdapter adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager, "in");
			adapter.setOutputChannel(new FixedSubscriberChannel(
					(message) -> this.seen.add("adapter " + message.getHeaders().get(MqttHeaders.RESPONSE_TOPIC))));
			return adapter;
		}

	}

}
