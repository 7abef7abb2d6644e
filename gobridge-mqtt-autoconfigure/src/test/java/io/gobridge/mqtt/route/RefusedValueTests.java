package io.gobridge.mqtt.route;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the rules for values with a broker: what is refused, and what is published. */
@EnabledIfMosquitto
class RefusedValueTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@Test
	void aRefusedMessageWaitsAsADeadLetterForItsFix() {
		try (RunningApplication application = start(Plugs.class)) {
			this.device.publish("plugs/7", 1, "{\"power\":\"on\",\"energy_total\":4711.25}");
			this.device.publish("plugs/7", 1, "{\"power\":\"off\",\"energy_total\":4712.0}");
			MqttDeadLetters deadLetters = application.bean(MqttDeadLetters.class);
			List<Object> handled = application.bean(Plugs.class).handled;
			await().until(() -> handled.size() == 1 && deadLetters.count() == 1);

			assertThat(handled).containsExactly(new Plug(Carrier.Power.OFF, 4712));
			DeadLetterMetadata letter = deadLetters.list(DeadLetterFilter.ALL, null, 1).get(0);
			assertThat(letter.code()).isEqualTo(DeadLetterCode.CONVERSION_FAILED);
			assertThat(letter.attempts()).isOne();
			assertThat(letter.exceptionMessage()).containsPattern("energy_total|energyTotal")
				.contains("double")
				.doesNotContain("4711");
		}
		try (RunningApplication application = start(FixedPlugs.class)) {
			MqttDeadLetters deadLetters = application.bean(MqttDeadLetters.class);
			deadLetters.redrive(deadLetters.list(DeadLetterFilter.ALL, null, 1).get(0).id()).join();

			assertThat(application.bean(FixedPlugs.class).handled)
				.containsExactly(new FixedPlug(Carrier.Power.ON, 4711.25));
			await().until(() -> deadLetters.count() == 0);
		}
	}

	@Test
	void aPublishedPayloadHasTheBytesOfTheApplicationsMapper() {
		OffsetDateTime time = OffsetDateTime.parse("2026-03-01T20:48:29.123-05:00");
		List<Object> payloads = List.of(new FixedPlug(Carrier.Power.ON, 21.0),
				new Carrier.Values(time.toInstant(), time, time.toZonedDateTime(), Date.from(time.toInstant()),
						Timestamp.from(time.toInstant()), time.toLocalDate(), time.toLocalDateTime(),
						Duration.ofMillis(61), Carrier.Power.OFF, Long.MAX_VALUE, null, BigInteger.TEN, (byte) -56,
						true, 1.2e30, 21.1f, new byte[] { 0, -1 }),
				List.of(new Plug(Carrier.Power.ON, 1)), Map.of(Carrier.Power.ON, Map.of(time, "Küche")));
		try (RunningApplication application = start(Copies.class)) {
			List<byte[]> copies = application.bean(Copies.class).copies;
			payloads.forEach((payload) -> application.template().publish("copies", payload).join());
			await().until(() -> copies.size() == payloads.size());

			JsonMapper mapper = application.bean(JsonMapper.class);
			assertThat(copies).containsExactlyElementsOf(payloads.stream().map(mapper::writeValueAsBytes).toList());
			assertThat(copies.get(0)).asString(StandardCharsets.UTF_8)
				.isEqualTo("{\"power\":\"ON\",\"energyTotal\":21.0}");
		}
	}

	private RunningApplication start(Class<?> routes) {
		return TestApplication.of(TestApplication.Starter.class, JacksonAutoConfiguration.class, routes)
			.mqtt("client-id=plugs", "url=" + this.broker.url())
			.start()
			.awaitActive();
	}

	record Plug(Carrier.Power power, long energyTotal) {
	}

	record FixedPlug(Carrier.Power power, double energyTotal) {
	}

	static class Plugs {

		final List<Object> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "plugs", topic = "plugs/+")
		void handle(Plug plug) {
			this.handled.add(plug);
		}

	}

	static class FixedPlugs {

		final List<Object> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "plugs", topic = "plugs/+")
		void handle(FixedPlug plug) {
			this.handled.add(plug);
		}

	}

	static class Copies {

		final List<byte[]> copies = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "copies", topic = "copies")
		void handle(byte[] payload) {
			this.copies.add(payload);
		}

	}

}
