package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.convert.support.DefaultConversionService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests which conversion errors are marked as quoting no payload value, so that everybody
 * may see them. Each payload contains 77 or "sesame" as the value that must not leak.
 */
class ValueFreeConversionTests {

	private static final PayloadFormat JSON = new JsonPayloadFormat(JsonMapper.builder().build());

	static Stream<Arguments> anErrorNamesCauseAndPlaceButNoValue() {
		return Stream.of(arguments(Reading.class, "{\"value\": 77,5}", "decimal comma", "'value'"),
				arguments(Reading.class, "{\"value\": \"77,5\"}", "not a valid double", "'value'"),
				arguments(Reading.class, "{\"v\": \"77,5\"}", "not a valid double", "property"),
				arguments(Reading.class, "77,5", "decimal comma", "Reading"),
				arguments(double.class, "77,5", "decimal point", "double"),
				arguments(Reading.class, "{\"sesame\": 77,5}", "decimal comma", "column 15"),
				arguments(Reading.class, "{\"value\": \"sesame\", 77: 5}", "not a valid double", "'value'"),
				arguments(Reading.class, "{\"value\": 1, 77: 5}", "without quotes", "Reading"),
				arguments(Site.class, "{\"all_readings\": [{\"value\": 1}, {\"value\": -77,5}]}", "decimal comma",
						"'all_readings[1].value'"),
				arguments(Site.class, "{\"last\": {\"value\": 77,5}}", "decimal comma", "'last.value'"),
				arguments(Site.class, "{\"byRoom\": {\"sesame\": {\"value\": 77,5}}}", "decimal comma",
						"'byRoom[...].value'"),
				arguments(Site.class, "{\"byRoom\": {\"sesame\": {\"value\": \"77,5\"}}}", "valid double",
						"'byRoom[...].value'"));
	}

	@ParameterizedTest
	@MethodSource
	void anErrorNamesCauseAndPlaceButNoValue(Class<?> type, String payload, String cause, String place) {
		MqttConversionException failure = failure(JSON, type, payload);
		assertThat(failure.getMessage()).contains(cause, place).doesNotContain("77", "sesame");
		assertThat(ValueFreeText.isMarked(failure)).isTrue();
	}

	@Test
	void theNameOfAnUnknownPropertyIsAValue() {
		PayloadFormat strict = new JsonPayloadFormat(
				JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build());
		assertThatItQuotes(failure(strict, Reading.class, "{\"value\": 1, \"sesame\": 1}"));
		assertThatItQuotes(failure(JSON, Open.class, "{\"sesame\": \"x\"}"));
	}

	@Test
	void theDescriptionOfACustomFormatIsNotOurs() {
		assertThatItQuotes(failure(new QuotingFormat(), Reading.class, "sesame"));
	}

	private static void assertThatItQuotes(MqttConversionException failure) {
		assertThat(failure).hasMessageContaining("sesame");
		assertThat(ValueFreeText.isMarked(failure)).isFalse();
	}

	private static MqttConversionException failure(PayloadFormat format, Type type, String payload) {
		PayloadReader reader = new PayloadReader(DefaultConversionService.getSharedInstance(), List.of(), format);
		return catchThrowableOfType(MqttConversionException.class, () -> reader.read(new Text(payload), type));
	}

	record Reading(@JsonAlias("v") double value) {
	}

	record Site(@JsonProperty("all_readings") List<Reading> readings, Optional<Reading> last,
			Map<String, Reading> byRoom) {
	}

	static class Open {

		@JsonAnySetter
		void set(String name, int value) {
		}

	}

	private static final class QuotingFormat implements PayloadFormat {

		@Override
		public boolean accepts(@Nullable String contentType) {
			return true;
		}

		@Override
		public Decoder decoder(Type type) {
			return (payload) -> {
				throw new IllegalArgumentException(new String(payload, StandardCharsets.UTF_8));
			};
		}

		@Override
		public String describe(Exception failure) {
			return failure.getMessage();
		}

	}

	private record Text(String text) implements FirstDelivery {

		@Override
		public String topic() {
			return "readings";
		}

		@Override
		public byte[] payload() {
			return this.text.getBytes(StandardCharsets.UTF_8);
		}

		@Override
		public String session() {
			return "default";
		}

	}

}
