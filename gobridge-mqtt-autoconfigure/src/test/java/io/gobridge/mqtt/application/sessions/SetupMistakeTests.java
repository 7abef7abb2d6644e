package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.session.SessionState;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Starts applications whose setup has an ordinary mistake, and reads what they are told.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class SetupMistakeTests {

	private static final String NOT_STARTED = "the session has not started. It starts after the beans";

	private static final ApplicationContextRunner UNCONNECTED = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1", "gobridge.mqtt.client-id=mistakes",
				"gobridge.mqtt.auto-startup=false");

	static Stream<Arguments> earlyPublishes() {
		Consumer<MqttTemplate> once = (mqtt) -> mqtt.publish("status", "up").join();
		Consumer<MqttTemplate> twice = once.andThen(once);
		Consumer<MqttTemplate> first = (mqtt) -> mqtt.publish("status", "starting",
				PublishOptions.builder().timeout(Duration.ofMinutes(1)).build());
		return Stream.of(Arguments.of("preset=none", once), Arguments.of("publish.own-connection=true", twice),
				Arguments.of("publish.on-overflow=wait", first.andThen(once)),
				Arguments.of("publish.on-overflow=reject", first.andThen(once)),
				Arguments.of("publish.outbox.store=embedded",
						(Consumer<MqttTemplate>) (mqtt) -> mqtt.publishDurably("status", "up").published().join()));
	}

	@ParameterizedTest(name = "{0}")
	@MethodSource("earlyPublishes")
	void aBeanThatWaitsForAPublishLearnsThatTheSessionStartsLater(String property, Consumer<MqttTemplate> publish,
			CapturedOutput log) {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			TestApplication application = TestApplication.of(TestApplication.Starter.class)
				.mqtt("url=" + broker.url(), "client-id=early", "publish.timeout=100ms", "publish.buffer-size=1",
						property)
				.beans((context) -> context.registerBean(InitializingBean.class,
						() -> () -> publish.accept(context.getBean(MqttTemplate.class))));

			assertThatThrownBy(application::start).rootCause()
				.hasMessageContainingAll(NOT_STARTED, "ApplicationRunner");
		}
		assertThat(log).doesNotContain("access rules");
	}

	@Test
	void aStartedSessionWithoutABrokerDoesNotSayThatItStartsLater() {
		try (RunningApplication application = TestApplication.of(TestApplication.Starter.class)
			.mqtt("url=mqtt://127.0.0.1:" + Ports.free(), "client-id=late", "publish.timeout=100ms",
					"publish.own-connection=true")
			.start()) {
			assertThatThrownBy(application.template().publish("status", "up")::join)
				.hasMessageEndingWith("it was not sent before the timeout");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "gobridge.mqt.", "gobrige.mqtt.", "gobridge-mqtt.", "gobridge.", "spring.gobridge.mqtt." })
	void aMistypedPrefixGetsOneWarning(String prefix, CapturedOutput log) {
		UNCONNECTED.withPropertyValues(prefix + "preset=resilient", prefix + "route.concurrency=2")
			.run((context) -> assertThat(context).hasNotFailed());

		assertThat(log.getAll().lines().filter((line) -> line.contains("The starter ignores"))).singleElement()
			.asString()
			.contains(prefix + "preset", prefix + "route.concurrency", "'gobridge.mqtt.'");
	}

	@Test
	void otherPropertiesThatResembleThePrefixGetNoWarning(CapturedOutput log) {
		UNCONNECTED
			.withPropertyValues("mqtt.url=a", "gobridge.tenant=a", "gobridge.amqp.url=a",
					"management.metrics.enable.gobridge.mqtt.inbox=false", "gobridge.url=a", "own=${gobridge.url}")
			.run((context) -> assertThat(context).hasNotFailed());

		assertThat(log).doesNotContain("The starter ignores");
	}

	@ParameterizedTest
	@ValueSource(strings = { "127.0.0.1:1883", "localhost:1883", "localhost", "mqtt:/localhost" })
	void anAddressWithoutASchemeIsNamedAsSuch(String url) {
		UNCONNECTED.withPropertyValues("gobridge.mqtt.url=" + url)
			.run((context) -> assertThat(Analyses.of(context.getStartupFailure()).getDescription())
				.contains("has no scheme such as mqtt://"));
	}

	@Test
	void theWarningAboutAWildcardInAPublishBeginsWithItsCause(CapturedOutput log) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				RunningApplication application = TestApplication.of(TestApplication.Starter.class)
					.mqtt("url=" + broker.url(), "client-id=wildcard")
					.start()) {
			application.template().publish("plugs/+/set", "ON");

			await().untilAsserted(
					() -> assertThat(log).contains("Failed publishes: 1; the last: The topic 'plugs/+/set'"));
			assertThat(log).doesNotContain("access rules");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=replicated", "ledger.store=jdbc" })
	void anEmptyDatabaseIsNamedAsLackingATable(String property, CapturedOutput log) {
		try (MosquittoBroker broker = MosquittoBroker.run();
				RunningApplication application = TestApplication.of(TestApplication.StarterWithDatabase.class)
					.properties("spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID())
					.mqtt("url=" + broker.url(), "client-id=empty", "jdbc.initialize-schema=never", property)
					.start()) {
			await().untilAsserted(() -> assertThat(log).contains("): a table is missing"));
			assertThat(application.session().state()).isNotEqualTo(SessionState.ACTIVE);
		}
	}

	@Test
	void besideR2dbcTheFailedStartNamesThePropertyThatCuresIt() {
		ApplicationContextRunner runner = UNCONNECTED
			.withConfiguration(
					AutoConfigurations.of(DataSourceAutoConfiguration.class, MqttJdbcAutoConfiguration.class))
			.withBean(ConnectionFactory.class, () -> ConnectionFactories.get("r2dbc:postgresql://app@127.0.0.1/app"))
			.withPropertyValues("gobridge.mqtt.preset=replicated", "spring.datasource.url=jdbc:h2:mem:beside");

		runner.run((context) -> {
			FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
			assertThat(analysis.getDescription()).contains("Spring Boot creates no DataSource beside R2DBC");
			assertThat(analysis.getAction()).contains("gobridge.mqtt.jdbc.url").doesNotContain("spring.datasource.url");
		});
		runner.withPropertyValues("gobridge.mqtt.jdbc.url=jdbc:h2:mem:beside")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void aStartWithAnotherStoreLogsTheLikelyCauseInFiftyWords(@TempDir Path directory, CapturedOutput log) {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			TestApplication application = TestApplication.of(TestApplication.Starter.class)
				.mqtt("url=" + broker.url(), "client-id=moved", "preset=resilient", "subscriptions[0].filter=readings");
			application.mqtt("store.path=" + directory.resolve("first")).start().awaitActive().close();

			application.mqtt("store.path=" + directory.resolve("second"))
				.start()
				.awaitState(SessionState.MIGRATION_REQUIRED)
				.close();
		}

		String line = log.getAll().lines().filter((each) -> each.contains("is suspended")).findFirst().orElseThrow();
		String message = line.substring(line.indexOf("Session 'default'"));
		assertThat(message).startsWith("Session 'default' is suspended: probably its url, working directory")
			.contains("second with that of its last run", Runbook.MIGRATION_REQUIRED.toString());
		assertThat(message.split(" ")).hasSizeLessThanOrEqualTo(50);
	}

}
