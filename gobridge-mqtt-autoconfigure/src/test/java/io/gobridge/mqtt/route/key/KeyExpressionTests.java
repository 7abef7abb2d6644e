package io.gobridge.mqtt.route.key;

import java.util.Date;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.route.PayloadReader;
import io.gobridge.mqtt.route.TestDelivery;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.convert.support.DefaultConversionService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class KeyExpressionTests {

	private static final JsonMapper JSON = JsonMapper.shared();

	private static final String TEXT = "{\"id\":7,\"parts\":[{\"id\":7}],\"none\":null}";

	private static final TestDelivery DELIVERY = TestDelivery.of("meters/7", TEXT)
		.with("messageId", "7")
		.with("messageId", "8");

	@ParameterizedTest
	@ValueSource(strings = { "payload.id", "payload['id']", "payload.parts[0].id", "payload.get('id')",
			"variables.device", "variables['device']", "userProperties.messageId", "userProperties['messageId']",
			"userProperties.other ?: payload.id", "payload.none?.id ?: 7" })
	void everyWayToReadAValueGivesTheSameKey(String expression) throws Exception {
		KeyExpression shared = expression(expression, null);
		for (Object payload : List.of(JSON.readTree(TEXT), JSON.readValue(TEXT, Map.class), JSON.readTree(TEXT))) {
			assertThat(shared.key(DELIVERY, payload).value()).isEqualTo(key("payload", "7"));
		}
	}

	@Test
	void readsRecordsGettersAndPayloadsThatTheHandlerTakesUnconverted() throws Exception {
		KeyExpression shared = expression("payload.id", null);
		for (Object payload : List.of(new Reading(7), new Bean(), Map.of("id", 7), TEXT, DELIVERY.payload(),
				new Reading(7))) {
			assertThat(shared.key(DELIVERY, payload).value()).isEqualTo(key("payload", "7"));
		}
		assertThat(key("payload.substring(1)", "-7")).isEqualTo(key("payload", 7L));
	}

	@Test
	void readsTheKeyOfMislabelledAndPaddedJson() throws Exception {
		TestDelivery padded = TestDelivery.of("meters/7", TEXT + "\0").withContentType("text/plain");
		assertThat(expression("payload.id", null).key(padded, padded.payload()).value()).isEqualTo(key("payload", "7"));
	}

	@Test
	void theSecondReadingForLongDecimalsIsBoundedToo() throws Exception {
		String text = "{\"id\":0.12345678901234567890,\"rest\":[" + "{},".repeat(300_000) + "0]}";
		TestDelivery large = TestDelivery.of("meters/7", text);
		// The map stands for the result of a MessageConverter, to which the token limit
		// does not apply.
		assertThatExceptionOfType(MissingKeyException.class)
			.isThrownBy(() -> expression("payload.id", null).key(large, Map.of("id", 0.12345678901234568)))
			.withMessageContaining("too many tokens");
		assertThat(expression("payload", null).key(large, text).value()).isEqualTo(key("payload", text));
	}

	@Test
	void differentValuesGiveDifferentKeys() throws Exception {
		List<Object> values = List.of("a", "A", "a ", "\u00e4", "a\u0308", "a\0", "\ud800", "\ud801",
				"x".repeat(100_000), "x".repeat(100_000) + "y", List.of("a", "bc"), List.of("ab", "c"),
				List.of("a, bc"), new Date(1), new Date(2), new byte[] { 1 }, new byte[] { 2 }, new Reading(1),
				new Reading(2), "#{T(System).exit(1)}");
		Set<String> keys = new HashSet<>();
		for (Object value : values) {
			keys.add(HexFormat.of().formatHex(key("payload", value)));
		}
		assertThat(keys).hasSameSizeAs(values);
		assertThat(key("{variables.device, payload}", new byte[] { 1 }))
			.isEqualTo(key("{variables.device, payload}", new byte[] { 1 }));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			payload.absent                    | is null
			payload.none                      | is null
			payload.path('absent')            | is null
			userProperties.absent             | is null
			payload.absent ?: ' '             | is blank
			{payload.id, payload.none}        | has a part that is null
			payload.none.id                   | cannot be evaluated
			payload.getClass().getName()      | cannot be evaluated
			payload.toString().substring(999) | cannot be evaluated
			""")
	void aMissingKeyIsReportedWithoutThePayload(String expression, String problem) {
		assertThatExceptionOfType(MissingKeyException.class).isThrownBy(() -> key(expression, JSON.readTree(TEXT)))
			.withMessageContaining(problem)
			.withMessageNotContaining("parts")
			.withNoCause();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			payload.id                     | finds none in an empty payload
			payload?.id                    | finds none in an empty payload
			payload                        | finds none in an empty payload
			{variables.device, payload.id} | finds none in an empty payload
			userProperties.absent          | is null
			""")
	void anEmptyPayloadIsNamedIfTheKeyNeedsIt(String expression, String problem) {
		assertThatExceptionOfType(MissingKeyException.class)
			.isThrownBy(() -> expression(expression, Reading.class).key(TestDelivery.of("meters/7", ""), null))
			.withMessageContaining("'" + expression + "' " + problem);
	}

	@Test
	void anEmptyPayloadMayHaveAKeyFromElsewhere() throws Exception {
		assertThat(
				expression("payload?.id ?: variables.device", Reading.class).key(TestDelivery.of("meters/7", ""), null)
					.value())
			.isEqualTo(key("payload", "7"));
	}

	@Test
	void anObjectThatPrintsItsIdentityIsNoKey() {
		assertThatExceptionOfType(MissingKeyException.class).isThrownBy(() -> key("payload", new Bean()))
			.withMessageContaining("toString()");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			payload.                         | cannot be parsed
			" "                              | cannot be parsed
			id                               | none of payload, variables and userProperties
			headers['id']                    | none of payload, variables and userProperties
			'id'                             | the same for every message
			#payload.id                      | may only read
			T(java.util.UUID).randomUUID()   | may only read
			@bean.key(payload)               | may only read
			new String(payload)              | may only read
			payload.id = 1                   | may only read
			variables['site']                | which no topic has
			payload.serial                   | Reading does not have
			payload.id + '/' + payload.Other | Reading does not have
			""")
	void aMistakeIsFoundBeforeTheFirstMessage(String expression, String problem) {
		assertThatExceptionOfType(InvalidHandlerException.class).isThrownBy(() -> expression(expression, Reading.class))
			.withMessageContaining(problem);
	}

	private static byte[] key(String expression, Object payload) throws Exception {
		return expression(expression, null).key(DELIVERY, payload).value();
	}

	private static KeyExpression expression(String text, Class<?> payloadType) {
		PayloadReader reader = new PayloadReader(DefaultConversionService.getSharedInstance(), List.of(),
				new JsonPayloadFormat(JSON));
		TopicTemplate template = TopicTemplate.of("meters/{device}");
		return new KeyExpression(text, new KeyScope("meters", List.of(), List.of(template), (topic) -> template),
				payloadType, () -> (delivery) -> reader.read(delivery, Map.class));
	}

	private record Reading(int id) {
	}

	static class Bean {

		public long getId() {
			return 7;
		}

	}

}
