package io.gobridge.mqtt.inbox.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class MessageCodecTests {

	private static final Instant RECEIVED = Instant.ofEpochMilli(1234);

	@Test
	void messageWithoutPropertiesIsFlagsTopicIdentifiersAndPayload() {
		assertThat(HexFormat.of().formatHex(MessageCodec.encode(QueueFixture.message("t", 2), new int[] { 7 })))
			.isEqualTo("00" + "0000000174" + "0000000100000007" + "0000");
	}

	@ParameterizedTest
	@CsvSource({ "none, 0", "qos, 1", "retained, 2", "duplicate, 4", "utf8, 8", "type, 16", "response, 16",
			"correlation, 16", "expiry, 16", "user, 16", "all, 31" })
	void eachFieldSurvivesUnderItsFlag(String field, byte flags) {
		Predicate<String> has = (name) -> field.equals(name) || field.equals("all");
		MqttDelivery message = new StoredDelivery("a/\u00e4", new byte[] { 0, -1 }, has.test("qos") ? 2 : 1,
				has.test("retained"), has.test("duplicate"), has.test("type") ? "" : null,
				has.test("response") ? "replies" : null, has.test("correlation") ? new byte[0] : null,
				has.test("expiry") ? Duration.ZERO : null, has.test("utf8"),
				has.test("user") ? UserProperties.empty().and("a", "2").and("a", "1") : UserProperties.empty(),
				List.of(4, 3), "test", RECEIVED);

		byte[] encoded = MessageCodec.encode(message, new int[] { 4, 3 });

		assertThat(encoded[0]).isEqualTo(flags);
		assertThat(MessageCodec.decode(encoded, "test", RECEIVED.toEpochMilli(), false)).usingRecursiveComparison()
			.isEqualTo(message);
	}

	@Test
	void qos0HasAFlagOfItsOwnInFormat2() {
		byte[] stored = HexFormat.of().parseHex("20" + "0000000174" + "00000000" + "2a");
		MqttDelivery message = MessageCodec.decode(stored, "test", 0, false);
		assertThat(message.qos()).isZero();
		assertThat(message.payload()).containsExactly(42);
		assertThat(MessageCodec.encode(message, new int[0])).isEqualTo(stored);
	}

	@Test
	void repeatedMessageIsADuplicate() {
		MqttDelivery decoded = MessageCodec.decode(MessageCodec.encode(QueueFixture.message("t", 0), new int[0]),
				"test", 0, true);
		assertThat(decoded.duplicate()).isTrue();
		assertThat(decoded.payload()).isEmpty();
	}

}
