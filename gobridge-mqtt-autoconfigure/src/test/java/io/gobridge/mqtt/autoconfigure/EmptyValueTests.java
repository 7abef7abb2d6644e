package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.autoconfigure.properties.RouteOverride;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.core.env.PropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests properties with an empty value, as produced by a placeholder with an empty
 * default.
 */
class EmptyValueTests {

	private static final String PLANT = "sessions.plant.url=mqtt://127.0.0.1:9";

	/**
	 * Matches the keys for which an empty value does not mean "unset": it is either valid
	 * or refused.
	 */
	private static final String KEPT = "enabled|client-id|(jdbc\\.)?(url|username|password)|store\\.(path|import-from)"
			+ "|proxy\\..*|ssl\\.(bundle|alpn)|subscriptions.*|retired.*|exclusive\\.role|.*\\.payload"
			+ "|publish\\.outbox\\.name|dead-letter\\.topic|ledger\\.baseline|.*retryable|route\\.outage-exceptions"
			+ "|session|group|order-by|deduplicate-by|formerly|content-type|content-encoding";

	@Test
	void anEmptyValueOfAnOrdinaryKeyCountsAsUnset() {
		String[] empty = Stream
			.of(keys("", MqttProperties.class), keys("sessions.plant.", ConnectionProperties.class),
					keys("routes.power.", RouteOverride.class))
			.flatMap(List::stream)
			.map((key) -> key + "=${UNSET:}")
			.toArray(String[]::new);
		assertThat(empty).hasSizeGreaterThan(150);
		assertBindsLike(Sources.file("empty", empty), Sources.file("unset"));
	}

	@Test
	void emptyVariablesBlankValuesAndEmptySectionsCountAsUnset() {
		assertBindsLike(Sources.variables("PRESET=", "SESSION_RECEIVEMAXIMUM=", "DEADLETTER_MAXRECORDS= ",
				"SESSIONS_PLANT_ROUTE_RETRY_MAX_RETRIES="), Sources.file("unset"));
		assertBindsLike(Sources.yaml("""
				gobridge.mqtt:
				  preset:
				  inbox:
				  routes:
				  sessions.plant.route.retry:
				"""), Sources.file("unset"));
		assertBindsLike(
				Sources.file("some", "subscriptions[0].filter=a", "subscriptions[0].qos=", "route=",
						"route.retry.max-retries=7"),
				Sources.file("same", "subscriptions[0].filter=a", "route.retry.max-retries=7"));
	}

	@Test
	void namedSessionInheritsAndAnEarlierSourceIsHidden() {
		Sources
			.application(Sources.file("profile", "sessions.plant.preset=", "route.retry.max-retries="),
					Sources.file("base", PLANT, "preset=resilient", "session.mode=ephemeral",
							"route.retry.max-retries=7"))
			.run((context) -> {
				ConnectionProperties plant = context.getBean(MqttProperties.class).connection("plant");
				assertThat(plant.getPreset()).isEqualTo(Preset.RESILIENT);
				assertThat(plant.getRoute().getRetry().getMaxRetries())
					.isEqualTo(new ConnectionProperties().getRoute().getRetry().getMaxRetries());
			});
	}

	@Test
	void sessionWithOnlyEmptyKeysLacksItsUrl() {
		Sources.application(Sources.file("file", "sessions.plant.preset="))
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("plant.url"));
	}

	@Test
	void mistypedKeyIsStillRefused() {
		Sources.application(Sources.file("file", "prest="))
			.run((context) -> assertThat(context).getFailure()
				.hasRootCauseInstanceOf(UnboundConfigurationPropertiesException.class));
	}

	/**
	 * Falling back to the default would silently select another broker, session or
	 * outbox.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "url", "client-id", "publish.outbox.name" })
	void keyThatSaysWhereMessagesAreIsRefused(String key) {
		Sources.application(Sources.file("file", key + "="))
			.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining(key + " is empty"));
	}

	private static List<String> keys(String prefix, Class<?> type) {
		return KnownKeys.of(type).all().stream().filter((key) -> !key.matches(KEPT)).map(prefix::concat).toList();
	}

	private static void assertBindsLike(PropertySource<?> actual, PropertySource<?> expected) {
		PropertySource<?> base = Sources.file("base", PLANT, "url=mqtt://127.0.0.1:8");
		Sources.application(actual, base).withBean(Power.class).run((context) -> {
			assertThat(context).hasNotFailed().getBeans(MqttSession.class).hasSize(2);
			Sources.application(expected, base)
				.run((reference) -> assertThat(context.getBean(MqttProperties.class)).usingRecursiveComparison()
					.isEqualTo(reference.getBean(MqttProperties.class)));
		});
	}

	static class Power {

		@MqttRoute(id = "power", topic = "power")
		void handle(String payload) {
		}

	}

}
