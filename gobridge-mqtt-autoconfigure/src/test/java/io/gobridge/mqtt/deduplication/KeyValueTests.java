package io.gobridge.mqtt.deduplication;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which values of a {@code deduplicateBy} expression count as the same key, and
 * which as different keys.
 */
class KeyValueTests {

	private static final Map<String, Class<?>> TYPES = Map.of("bytes", byte[].class, "text", String.class, "map",
			Map.class, "tree", JsonNode.class, "double", Rounded.class, "decimal", Exact.class, "instant", Timed.class);

	@AutoClose
	private static final ConfigurableApplicationContext CONTEXT = TestApplication
		.of(JacksonAutoConfiguration.class, TestApplication.Starter.class)
		.properties("spring.application.name=meters")
		.mqtt("url=mqtt://127.0.0.1:" + Ports.free(), "auto-startup=false")
		.bean(JdbcTransactionManager.class, new JdbcTransactionManager(DatabaseKind.H2.createEmpty()))
		.start()
		.context();

	private static int count;

	private final KeyedRoutes routes = new KeyedRoutes(CONTEXT);

	private final String id = "route" + count++;

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
			bytes   | payload.id               | 1767225600.123456701           | 1767225600.123456702
			text    | payload.id               | 1767225600.123456701           | 1767225600.123456702
			map     | payload.id               | 1767225600.123456701           | 1767225600.123456702
			tree    | payload.id               | 1767225600.123456701           | 1767225600.123456702
			tree    | payload.path('id')       | 1767225600.123456701           | 1767225600.123456702
			double  | payload.id               | 1767225600.123456701           | 1767225600.123456702
			decimal | payload.id               | 1767225600.123456701           | 1767225600.123456702
			instant | payload.id               | 1767225600.123456701           | 1767225600.123456702
			bytes   | payload.id               | 1767225600.123456701           | 1767225600.1234567
			bytes   | payload.id               | 1767225600.1234567             | 1767225600.123456701
			bytes   | payload.id + '/'         | 1767225600.123456701           | 1767225600.123456702
			bytes   | {payload.id, 1}          | 1.767225600123456701e9         | 1.767225600123456702E+9
			bytes   | payload.id               | [1, 1767225600.123456701]      | [1, 1767225600.123456702]
			bytes   | payload.id               | {"t": 1767225600.123456701}    | {"t": 1767225600.123456702}
			tree    | payload.id               | {"t": 1767225600.123456701}    | {"t": 1767225600.123456702}
			bytes   | payload.id               | 9007199254740992.0             | 9007199254740993.0
			bytes   | payload.id               | 123456789012345678901234567890 | 123456789012345678901234567891
			bytes   | payload.id               | 1e400                          | 2e400
			bytes   | payload.id               | 1e-400                         | 2e-400
			bytes   | payload.id + 1           | 1e999999999                    | 2e999999999
			bytes   | payload.id               | 1                              | 1.0
			""")
	void valuesThatDifferAreTwoKeys(String type, String expression, String one, String other) throws Exception {
		register(type, expression);

		assertThat(handle(one, "1")).isEqualTo(Verdict.NEW);
		assertThat(handle(other, "1")).isEqualTo(Verdict.NEW);
		assertThat(handle(one, "1")).isEqualTo(Verdict.DUPLICATE);
		assertThat(handle(other, "1")).isEqualTo(Verdict.DUPLICATE);
		assertThat(handle(other, "2")).isEqualTo(Verdict.REUSED);
	}

	@ParameterizedTest
	@CsvSource({ "1767225600.123456701, 1767225600.12345670100", "1767225600.123456701, 1.767225600123456701E9",
			"21.5, 21.500000000000000000", "2e23, 200000000000000000000000.0", "0.0, 0e999" })
	void spellingsOfADecimalAreOneKeyWhateverElseThePayloadHas(String one, String other) throws Exception {
		register("bytes", "payload.id");

		assertThat(handle(one, "1")).isEqualTo(Verdict.NEW);
		assertThat(handle(other, "0.12345678901234567890")).isEqualTo(Verdict.REUSED);
	}

	@Test
	void paddedJsonKeepsItsDigits() throws Exception {
		this.routes.registerRaw(this.id);

		assertThat(this.routes.handle(this.id, "{\"id\":1767225600.123456701}\0", "{\"id\":1767225600.123456702}\0"))
			.containsExactly(Verdict.NEW, Verdict.NEW);
	}

	@Test
	void aTopicWithoutATemplateIsNamed() {
		this.routes.register(MqttRouteDefinition.builder(this.id)
			.topic("meters/{meter}")
			.deduplicateBy("variables.meter")
			.handler(MqttDelivery::topic));

		assertThatExceptionOfType(MqttDeduplicationException.class)
			.isThrownBy(() -> this.routes.deduplicator(this.id)
				.read(new DeduplicationStartupTests.Delivery("other/7", new byte[1]), Settled.INSTANCE))
			.withMessageContainingAll("other/7", "matches none of the templates", "meters/{meter}");
	}

	private void register(String type, String expression) {
		this.routes.register(
				KeyedRoutes.route(this.id).deduplicateBy(expression).handler(TYPES.get(type), (payload, message) -> {
				}));
	}

	private Verdict handle(String key, String value) throws Exception {
		return this.routes.handle(this.id, "{\"id\":" + key + ",\"value\":" + value + "}").get(0);
	}

	record Rounded(double id) {
	}

	record Exact(BigDecimal id) {
	}

	record Timed(Instant id) {
	}

}
