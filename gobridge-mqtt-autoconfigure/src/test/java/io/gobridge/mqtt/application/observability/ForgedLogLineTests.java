package io.gobridge.mqtt.application.observability;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Text from a broker or publisher cannot forge a log line with a line break. The broker
 * is scripted, since Mosquitto refuses control characters.
 */
@ExtendWith(OutputCaptureExtension.class)
class ForgedLogLineTests {

	private static final String FORGED = "\nforged";

	private static final String ESCAPED = "\\u000Aforged";

	@Test
	void lineBreaksAreEscaped(CapturedOutput output) {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(forging())) {
			TestApplication.runner(JacksonAutoConfiguration.class)
				.withUserConfiguration(Handlers.class, Choosing.class)
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.session.mode=ephemeral",
						"gobridge.mqtt.route.on-failure=drop",
						"spring.jackson.deserialization.fail-on-unknown-properties=true")
				.run((context) -> {
					ScriptedConnection connection = broker.accept();
					connection.awaitPacket("SUBSCRIBE", (packet) -> packet.type() == PacketType.SUBSCRIBE);
					Map<String, Packets.Publish> cases = Map.of("variable", Packets.publish("number/variable" + FORGED),
							"label",
							Packets.publish("json").payload("{}").with(Property.CONTENT_TYPE, "label" + FORGED),
							"property", Packets.publish("json").payload("{\"celsius\":1,\"property\\nforged\":1}"),
							"type", Packets.publish("choice").userProperty("type", "type" + FORGED), "rejected: reason",
							Packets.publish("reject/reason" + FORGED));
					int id = 0;
					for (Packets.Publish publish : cases.values()) {
						connection.send(publish.qos(1, ++id).build());
					}
					CompletableFuture<?> refused = context.getBean(MqttOperations.class).publish("out" + FORGED, "");
					assertThatThrownBy(refused::join).hasMessageNotContaining(FORGED);
					List<String> expected = List.copyOf(cases.keySet());
					await().untilAsserted(() -> assertThat(output.getAll())
						.contains(expected.stream().map((text) -> text + ESCAPED).toList())
						.contains("assigned" + ESCAPED, "refusal" + ESCAPED, "MqttDelivery[reject/reason" + ESCAPED));
					assertThat(output.getAll()).doesNotContain(FORGED);
				});
		}
	}

	@Test
	void theTopicInTheDiagnosticContextIsEscaped() {
		AtomicReference<String> logged = new AtomicReference<>();
		DeliveryContext context = DeliveryContext.of("default", "route").on("a\u2028b" + FORGED);
		context.run(() -> logged.set(MDC.get(DeliveryContext.TOPIC)));
		assertThat(logged).hasValue("a\\u2028b" + ESCAPED).hasValue(context.with(null).get(DeliveryContext.TOPIC));
	}

	private static Responder forging() {
		Responder refusals = (packet) -> switch (packet.type()) {
			case PUBLISH -> Optional.of(Packets.acknowledgement(PacketType.PUBACK, packet.publish().packetId(), 0x87)
				.reasonString(FORGED)
				.build());
			case SUBSCRIBE -> Optional.of(suback(packet.subscribe().packetId(), packet.subscribe().filters()));
			default -> Optional.empty();
		};
		return Responder
			.connack(Packets.connack().with(Property.ASSIGNED_CLIENT_IDENTIFIER, "assigned" + FORGED).build())
			.or(refusals)
			.or(Responder.standard());
	}

	/** Refuses the filter {@code refused}, with a reason string. */
	private static byte[] suback(int packetId, List<String> filters) {
		byte[] reason = ("refusal" + FORGED).getBytes(StandardCharsets.UTF_8);
		ByteBuffer body = ByteBuffer.allocate(6 + reason.length + filters.size());
		body.putShort((short) packetId).put((byte) (3 + reason.length)).put((byte) 0x1F);
		body.putShort((short) reason.length).put(reason);
		filters.forEach((filter) -> body.put((byte) (filter.equals("refused") ? 0x87 : 1)));
		return Packets.packet(PacketType.SUBACK, 0, body.array());
	}

	record Reading(double celsius) {
	}

	static class Handlers {

		@MqttRoute("number/{id}")
		void number(@TopicVariable int id) {
		}

		@MqttRoute({ "json", "refused" })
		void json(Reading reading) {
		}

		@MqttRoute("reject/{reason}")
		void reject(@TopicVariable String reason, MqttDelivery delivery, Acknowledgment acknowledgment) {
			LoggerFactory.getLogger(Handlers.class).warn("Got {}", delivery);
			acknowledgment.reject(reason);
		}

	}

	@MqttRoute("choice")
	static class Choosing {

		@MqttHandler
		void reading(Reading reading) {
		}

	}

}
