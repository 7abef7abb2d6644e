package io.gobridge.mqtt.route;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.util.unit.DataSize;

import static io.gobridge.mqtt.route.Compressed.deflate;
import static io.gobridge.mqtt.route.Compressed.gzip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Routes whose payloads are compressed. */
class ContentEncodingTests {

	private static final String JSON = "{\"value\": 21.5}";

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of(Annotated.class),
			"encoding=gzip", "gobridge.mqtt.routes.overridden.content-encoding=deflate",
			"gobridge.mqtt.routes.overridden.max-inflated-size=1KB");

	private final List<Object> received = new ArrayList<>();

	private Object read(String encoding, Class<?> type, byte[] payload) throws Exception {
		handle(APPLICATION.route((route) -> route.contentEncoding(encoding)
			.maxInflatedSize(DataSize.ofKilobytes(1))
			.handler(type, (value, context) -> this.received.add(value))), payload);
		return this.received.get(this.received.size() - 1);
	}

	private static void handle(MqttRouteHandler handler, byte[] payload) throws Exception {
		handler.handle(TestDelivery.of("dev/1/state", payload), new TestAcknowledgment());
	}

	private String failure(String encoding, Class<?> type, byte[] payload) {
		MqttConversionException failure = catchThrowableOfType(MqttConversionException.class,
				() -> read(encoding, type, payload));
		assertThat(ValueFreeText.isMarked(failure)).isTrue();
		return failure.getMessage();
	}

	private static byte[] join(byte[]... parts) {
		ByteArrayOutputStream all = new ByteArrayOutputStream();
		Arrays.stream(parts).forEach(all::writeBytes);
		return all.toByteArray();
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	@ParameterizedTest
	@ValueSource(strings = { "gzip", "GZIP", " gzip ", "x-gzip" })
	void everyTypeIsInflated(String encoding) throws Exception {
		assertThat(read(encoding, Reading.class, gzip(JSON))).isEqualTo(new Reading(21.5));
		assertThat(read(encoding, String.class, gzip(JSON))).isEqualTo(JSON);
		assertThat(read(encoding, byte[].class, gzip(JSON))).isEqualTo(bytes(JSON));
		assertThat(read(encoding, ByteBuffer.class, gzip(JSON))).isEqualTo(ByteBuffer.wrap(bytes(JSON)));
		assertThat(read(encoding, Boolean.class, gzip("ON"))).isEqualTo(true);
	}

	@Test
	void onlyTheDeliveryKeepsTheOriginalBytes() throws Exception {
		byte[] payload = gzip(JSON);
		handle(APPLICATION.handler("annotated"), payload);
		assertThat(Annotated.received).containsExactly(Optional.of(new Reading(21.5)), bytes(JSON), payload);
	}

	@Test
	void aPayloadThatInflatesToNothingIsEmpty() throws Exception {
		handle(APPLICATION.handler("annotated"), gzip(""));
		assertThat(Annotated.received).startsWith(Optional.empty(), new byte[0]);
		assertThat(read("deflate", String.class, new byte[0])).isEqualTo("");
	}

	@Test
	void aHeaderDoesNotHideWhyThePayloadIsUnreadable() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> handle(APPLICATION.handler("annotated"), Arrays.copyOf(gzip(JSON), 12)))
			.withMessageContaining("cut off");
	}

	@Test
	void keysOverrideTheAnnotation() throws Exception {
		handle(APPLICATION.handler("overridden"), deflate(JSON, false));
		assertThat(Annotated.received).startsWith(Optional.of(new Reading(21.5)));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> handle(APPLICATION.handler("overridden"), deflate(" ".repeat(1025), false)))
			.withMessage("The payload inflates to more than 1024 bytes. If it is meant to, raise "
					+ "gobridge.mqtt.routes[overridden].max-inflated-size");
	}

	@Test
	void gzipPassesUncompressedPayloadsThrough() throws Exception {
		assertThat(read("gzip", Reading.class, bytes(JSON))).isEqualTo(new Reading(21.5));
		assertThat(read("gzip", String.class, bytes("x".repeat(2000)))).asString().hasSize(2000);
	}

	@Test
	void deflateReadsZlibAndRawDataButNothingElse() throws Exception {
		assertThat(read("deflate", String.class, deflate(JSON, false))).isEqualTo(JSON);
		assertThat(read("deflate", String.class, deflate(JSON, true))).isEqualTo(JSON);
		assertThat(failure("deflate", String.class, bytes(JSON))).contains("or the payload is not compressed");
		assertThat(failure("deflate", String.class, gzip(JSON))).endsWith("].content-encoding=gzip");
	}

	@Test
	void allMembersAreReadAndCountTowardsTheLimit() throws Exception {
		assertThat(read("gzip", String.class, join(gzip("ab"), gzip(""), gzip("c"), new byte[3]))).isEqualTo("abc");
		assertThat(read("gzip", String.class, gzip("x".repeat(1024)))).asString().hasSize(1024);
		assertThat(failure("gzip", String.class, join(gzip("x".repeat(1024)), gzip("x")))).contains("more than 1024");
		byte[][] empty = new byte[13_000][];
		Arrays.fill(empty, gzip(""));
		assertThat(read("gzip", String.class, join(empty))).isEqualTo("");
	}

	@Test
	void theOptionalFieldsOfAHeaderAreSkipped() throws Exception {
		byte[] plain = gzip(JSON);
		byte[] header = HexFormat.of().parseHex("1f8b081e000000000003" + "02000100" + "6100" + "626300" + "0000");
		assertThat(read("gzip", String.class, join(header, Arrays.copyOfRange(plain, 10, plain.length))))
			.isEqualTo(JSON);
	}

	@Test
	void dataThatIsCutOffAnywhereSaysSo() {
		byte[] first = gzip(JSON);
		for (int length = 2; length < first.length; length++) {
			byte[] cut = Arrays.copyOf(first, length);
			assertThat(failure("gzip", byte[].class, cut)).startsWith("The gzip data is cut off after " + length);
			assertThat(failure("gzip", byte[].class, join(first, cut))).contains("cut off");
		}
		for (byte[] whole : List.of(deflate(JSON, false), deflate(JSON, true))) {
			for (int length = 2; length < whole.length; length++) {
				assertThat(failure("deflate", byte[].class, Arrays.copyOf(whole, length))).contains("cut off");
			}
		}
	}

	@Test
	void corruptDataNamesItsCause() {
		byte[] payload = gzip(JSON);
		assertThat(failure("gzip", String.class, join(payload, bytes("x")))).contains("other bytes follow its end");
		payload[payload.length - 5]++;
		assertThat(failure("gzip", String.class, payload)).startsWith("The gzip data is corrupt (wrong checksum)");
		payload[10] = 7;
		assertThat(failure("gzip", String.class, payload)).contains("corrupt (invalid block type)");
		assertThat(failure("deflate", String.class, HexFormat.of().parseHex("78bb0000000103")))
			.contains("needs a preset dictionary");
	}

	@Test
	void noChangedByteGivesAnotherValue() {
		Random random = new Random(1);
		for (int i = 0; i < 300; i++) {
			boolean zlib = i % 2 == 0;
			byte[] payload = zlib ? deflate(JSON, false) : gzip(JSON);
			payload[2 + random.nextInt(payload.length - 2)] = (byte) random.nextInt();
			Throwable thrown = catchThrowable(() -> read(zlib ? "deflate" : "gzip", String.class, payload));
			assertThat(thrown == null || thrown instanceof MqttConversionException).isTrue();
		}
		assertThat(this.received).containsOnly(JSON);
	}

	@Test
	void withoutTheSettingTheErrorNamesIt() {
		for (Class<?> type : List.of(String.class, Reading.class)) {
			assertThat(List.of(failure("", type, gzip(JSON)), failure("gzip", type, deflate(JSON, false)),
					failure("gzip", type, gzip(gzip(JSON), 1))))
				.allMatch((text) -> text.contains("].content-encoding to gzip or deflate"));
		}
	}

	record Reading(double value) {
	}

	static class Annotated {

		static List<Object> received = List.of();

		@MqttRoute(id = "annotated", topic = "a", contentEncoding = "${encoding}")
		@MqttRoute(id = "overridden", topic = "b", contentEncoding = "gzip")
		void on(@Header(MqttMessageHeaders.TOPIC) String topic, Optional<Reading> reading, Message<byte[]> message,
				MqttDelivery delivery) {
			received = List.of(reading, message.getPayload(), delivery.payload());
		}

	}

}
