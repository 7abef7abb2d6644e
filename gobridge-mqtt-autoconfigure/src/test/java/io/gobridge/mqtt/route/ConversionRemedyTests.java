package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.ResolvableType;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.MessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that the message of a failed payload conversion names a remedy. */
class ConversionRemedyTests {

	private final PayloadReader reader = new PayloadReader(DefaultConversionService.getSharedInstance(),
			List.of(new ErasingConverter()), null);

	private Object read(Class<?> container, Class<?> element, String json) throws Exception {
		Type type = ((container == Map.class) ? ResolvableType.forClassWithGenerics(container, String.class, element)
				: ResolvableType.forClassWithGenerics(container, element))
			.getType();
		return this.reader.read(TestDelivery.of("t", json), type);
	}

	@Test
	void mapsInPlaceOfTheElementsNameTheSmartConverter() {
		Map.of(List.class, "[null, {}]", Map.class, "{\"a\": {}}", Optional.class, "{}", Page.class,
				"{\"next\": {\"items\": [{}]}}")
			.forEach((container, json) -> assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> read(container, Reading.class, json))
				.withMessageContainingAll("ErasingConverter returned a java.util.LinkedHashMap in place of a "
						+ Reading.class.getTypeName(), "Make it a SmartMessageConverter"));
	}

	@Test
	void elementsThatFitPass() throws Exception {
		assertThat(read(List.class, Map.class, "[{}, null]")).asString().isEqualTo("[{}, null]");
		assertThat(read(List.class, Long.class, "[1]")).asString().isEqualTo("[1]");
		assertThat(read(Page.class, String.class, "{\"items\": [\"a\"]}")).isEqualTo(new Page<>(List.of("a"), null));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{'value': 1}                | single-quotes
			{value: 1}                  | unquoted-property-names
			{"value": 1,}               | trailing-comma
			{"value": 01}               | leading-zeros-for-numbers
			{"value": /* V */ 1}        | java-comments
			{"value": 1, "a": "\tb"}    | unescaped-control-chars
			""")
	void aKeyOfTheGroupThatAnErrorNamesReadsThePayload(String json, String feature) throws Exception {
		String key = "spring.jackson.json.read.allow-" + feature + "=true";
		TestDelivery delivery = TestDelivery.of("dev/1/state", json);
		try (PayloadApplication strict = new PayloadApplication(List.of());
				PayloadApplication lenient = new PayloadApplication(List.of(), key)) {
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> strict.read(Reading.class, delivery))
				.withMessageContainingAll("below spring.jackson.json.read", "line 1, column");
			assertThat(lenient.read(Reading.class, delivery)).isEqualTo(new Reading(1));
		}
	}

	record Reading(double value) {
	}

	record Page<T>(List<T> items, Page<T> next) {
	}

	static class ErasingConverter implements MessageConverter {

		@Override
		public Object fromMessage(Message<?> message, Class<?> type) {
			return JsonMapper.shared().readValue((byte[]) message.getPayload(), type);
		}

		@Override
		public Message<?> toMessage(Object payload, MessageHeaders headers) {
			return null;
		}

	}

}
