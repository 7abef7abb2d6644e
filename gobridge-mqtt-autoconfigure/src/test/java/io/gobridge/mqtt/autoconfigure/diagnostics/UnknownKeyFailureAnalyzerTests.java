package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import io.gobridge.mqtt.autoconfigure.properties.RouteOverride;
import io.gobridge.mqtt.autoconfigure.properties.RouteProperties;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

import static org.assertj.core.api.Assertions.assertThat;

class UnknownKeyFailureAnalyzerTests {

	private static FailureAnalysis analysis(String property) {
		List<Throwable> failures = new ArrayList<>();
		TestApplication.runner()
			.withPropertyValues(property)
			.run((context) -> failures.add(context.getStartupFailure()));
		// As Spring Boot asks them: the first that knows an answer.
		return SpringFactoriesLoader.forDefaultResourceLocation().load(FailureAnalyzer.class, (type, name, failure) -> {
		})
			.stream()
			.map((analyzer) -> analyzer.analyze(failures.get(0)))
			.filter((analysis) -> analysis != null)
			.findFirst()
			.orElseThrow();
	}

	@ParameterizedTest
	@CsvSource({ "gobridge.mqtt.pasword, gobridge.mqtt.password",
			"gobridge.mqtt.session.recieve-maximum, gobridge.mqtt.session.receive-maximum",
			"gobridge.mqtt.sessions.plant.pasword, gobridge.mqtt.sessions.plant.password",
			"gobridge.mqtt.ledger.stroe, gobridge.mqtt.ledger.store",
			"gobridge.mqtt.will.topic, gobridge.mqtt.session.will.topic",
			"gobridge.mqtt.will.topik, gobridge.mqtt.session.will.topic",
			"gobridge.mqtt.keep-alive, gobridge.mqtt.session.keep-alive",
			"gobridge.mqtt.session.client-id, gobridge.mqtt.client-id",
			"gobridge.mqtt.publish.store, gobridge.mqtt.publish.outbox.store",
			"gobridge.mqtt.session.plant.url, gobridge.mqtt.sessions.plant.url",
			"gobridge.mqtt.sessions.plant.will.topic, gobridge.mqtt.sessions.plant.session.will.topic",
			"gobridge.mqtt.sessions.plant.routes.power.qos, gobridge.mqtt.routes.power.qos",
			"gobridge.mqtt.routes.power.max-retries, gobridge.mqtt.routes.power.retry.max-retries",
			"gobridge.mqtt.retired[0].bundle, gobridge.mqtt.retired[0].ssl.bundle" })
	void namesTheKeyThatWasMeantAndNotTheValue(String key, String meant) {
		FailureAnalysis analysis = analysis(key + "=top-secret");
		assertThat(analysis.getDescription()).contains("'" + key + "'").doesNotContain("top-secret");
		assertThat(analysis.getAction()).contains("'" + meant + "'").doesNotContain("top-secret");
	}

	@ParameterizedTest
	@ValueSource(strings = { "route.", "sessions.plant.route." })
	void namesThePlaceOfEveryKeyThatOnlySingleRoutesHave(String prefix) {
		assertThat(keysOnlyIn(RouteOverride.class, RouteProperties.class)).contains("transaction-size")
			.allSatisfy((key) -> assertThat(analysis("gobridge.mqtt." + prefix + key + "=1").getAction())
				.contains("'gobridge.mqtt.routes.<id>." + key + "'"));
	}

	@Test
	void namesThePlaceOfEveryKeyThatOnlyAllRoutesHave() {
		assertThat(keysOnlyIn(RouteProperties.class, RouteOverride.class)).contains("stuck-after")
			.allSatisfy((key) -> assertThat(analysis("gobridge.mqtt.routes.power." + key + "=1").getAction())
				.contains("'gobridge.mqtt.route." + key + "'"));
	}

	@ParameterizedTest
	@CsvSource({ "transaction-size, routes.<id>.transaction-size",
			"route.transacton-size, routes.<id>.transaction-size",
			"routes.transaction-size, routes.<id>.transaction-size", "routes.stuck-after, route.stuck-after",
			"route.power.transaction-size, routes.power.transaction-size" })
	void namesThePlaceOfAKeyOfRoutes(String key, String meant) {
		assertThat(analysis("gobridge.mqtt." + key + "=1").getAction()).contains("'gobridge.mqtt." + meant + "'");
	}

	private static List<String> keysOnlyIn(Class<?> type, Class<?> other) {
		return KnownKeys.of(type).all().stream().filter((key) -> !KnownKeys.of(other).all().contains(key)).toList();
	}

	@Test
	void explainsAListWithAGap() {
		assertThat(analysis("gobridge.mqtt.subscriptions[1].filter=a").getAction()).contains("from 0 without gaps");
		assertThat(analysis("gobridge.mqtt.url[1]=a").getAction()).contains("from 0 without gaps");
	}

	@Test
	void doesNotSuggestSwitchingEverythingOff() {
		assertThat(analysis("gobridge.mqtt.ssl.enabled=false").getAction()).doesNotContain("'gobridge.mqtt.enabled'");
	}

	@Test
	void suggestsNothingWhereNothingIsNear() {
		FailureAnalysis analysis = analysis("gobridge.mqtt.this-is-far-from-everything=top-secret");
		assertThat(analysis.getDescription()).contains("this-is-far-from-everything").doesNotContain("top-secret");
		assertThat(analysis.getAction()).startsWith("Remove 'gobridge.mqtt.this-is-far-from-everything'");
	}

}
