package io.gobridge.mqtt.route;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.gobridge.mqtt.route.ContentTypeTests.Sent;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;
import tools.jackson.dataformat.cbor.CBORWriteFeature;

import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

/**
 * Tests the limits on the tokens and nested CBOR tags of one payload, which keep a small
 * message from using up the heap or the CPU.
 */
class PayloadItemLimitTests {

	private static final String JSON = "application/json";

	private static final String CBOR = "application/cbor";

	private static final String TAGS = "Tag nesting exceeds the maximum allowed (500)";

	private static final String TOKENS = "Token count exceeds the maximum allowed (524288)";

	private static final String EMPTY_OBJECTS = "[" + "{},".repeat(300_000);

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of(),
			"spring.jackson.json.read.allow-non-numeric-numbers=true");

	static Stream<Arguments> excessive() {
		return Stream.of(argumentSet("nested tags", CBOR, hex("", "c6", 900_000, "00"), TAGS),
				argumentSet("tags of a name", CBOR, hex("a1", "d820", 501, "616100"), TAGS),
				argumentSet("tags behind a length that Jackson takes for none", CBOR,
						hex("827affffffffff", "c6", 501, "00"), TAGS),
				argumentSet("empty maps", CBOR, hex("9f", "a0", 300_000, "ff"), TOKENS),
				argumentSet("references to one long name", CBOR,
						hex("d901009f592710" + "61".repeat(10_000), "a1d8190000", 2000, "ff"), TOKENS),
				argumentSet("empty objects", JSON, text(EMPTY_OBJECTS + "0]"), TOKENS),
				argumentSet("behind a number that is respelled", JSON, text("[nan," + EMPTY_OBJECTS + "0]]"), TOKENS),
				argumentSet("mislabelled and padded", "text/plain", text(EMPTY_OBJECTS + "0]\0"), TOKENS));
	}

	@ParameterizedTest
	@MethodSource("excessive")
	void tooManyItemsAreAConversionFailure(String contentType, byte[] payload, String reason) {
		for (byte[] sent : List.of(payload, Compressed.gzip(payload, 1))) {
			assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> read(contentType, sent))
				.withMessageContainingAll(reason, "StreamReadConstraints");
		}
	}

	@Test
	void theSamplesOfAThermalCameraAreRead() throws Exception {
		List<Integer> samples = Collections.nCopies(640 * 480, 21);
		assertThat(read(JSON, JsonMapper.shared().writeValueAsBytes(samples))).isEqualTo(samples);
		assertThat(read(CBOR, CBORMapper.shared().writeValueAsBytes(samples))).isEqualTo(samples);
	}

	@Test
	void theBoundGrowsWithAPayloadAboveOneMebibyte() throws Exception {
		List<Map<String, Integer>> readings = Collections.nCopies(140_000, Map.of("millivolts", 3300));
		assertThat(read(JSON, Compressed.gzip(JsonMapper.shared().writeValueAsBytes(readings), 1))).isEqualTo(readings);
	}

	@Test
	void taggedValuesReferencesAndBytesThatLookLikeTagsAreRead() throws Exception {
		assertThat((List<?>) read(CBOR, hex("d9d9f79f", "c11a695b8c20", 1000, "ff"))).hasSize(1000);
		assertThat((byte[]) read(CBOR, hex("5903e8", "c6", 1000, ""))).hasSize(1000);
		List<Map<String, Integer>> readings = IntStream.range(0, 5000).mapToObj((i) -> Map.of("celsius", i)).toList();
		CBORMapper referring = CBORMapper.builder().enable(CBORWriteFeature.STRINGREF).build();
		assertThat(read(CBOR, referring.writeValueAsBytes(readings))).isEqualTo(readings);
	}

	@Test
	void theTokenLimitOfTheMapperReplacesTheDefault() throws Exception {
		StreamReadConstraints higher = StreamReadConstraints.builder().maxTokenCount(1_000_000).build();
		JsonMapper mapper = new JsonMapper(JsonFactory.builder().streamReadConstraints(higher).build());
		assertThat((List<?>) new JsonPayloadFormat(mapper).decoder(List.class).decode(text(EMPTY_OBJECTS + "0]")))
			.hasSize(300_001);
	}

	private static Object read(String contentType, byte[] payload) throws Exception {
		AtomicReference<Object> read = new AtomicReference<>();
		APPLICATION
			.route((route) -> route.contentType(contentType)
				.contentEncoding("gzip")
				.maxInflatedSize(DataSize.ofMegabytes(4))
				.handler(Document.class, (document, context) -> read.set(document.value())))
			.handle(new Sent(payload), new TestAcknowledgment());
		return read.get();
	}

	private static byte[] text(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	private static byte[] hex(String start, String repeated, int times, String end) {
		return HexFormat.of().parseHex(start + repeated.repeat(times) + end);
	}

	record Document(Object value) {

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Document {
		}

	}

}
