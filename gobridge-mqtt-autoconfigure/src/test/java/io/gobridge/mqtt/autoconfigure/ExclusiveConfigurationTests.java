package io.gobridge.mqtt.autoconfigure;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Exclusive sessions of applications: what they need, and what they say without it.
 */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class ExclusiveConfigurationTests {

	private static final String IGNORED = "does not switch off the inbox of an exclusive session";

	private final ApplicationContextRunner withoutDatabase = TestApplication.runner(MqttJdbcAutoConfiguration.class)
		// Nobody listens there, and who leads is not for the broker to say.
		.withPropertyValues("spring.application.name=plant", "gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free());

	private final ApplicationContextRunner persistent = this.withoutDatabase.withBean(DataSource.class,
			DatabaseKind.H2::create);

	private final ApplicationContextRunner exclusive = this.persistent
		.withPropertyValues("gobridge.mqtt.session.mode=exclusive");

	/** Within a context, the skip of H2 would be a failed start. */
	@BeforeEach
	void skipOnMySql() {
		assumeFalse(MariaDb.isMySql(), "The run on MySQL leaves out the other databases");
	}

	private static void assertRefused(ApplicationContextRunner runner, String... texts) {
		runner.run((context) -> {
			FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
			assertThat(analysis.getDescription() + analysis.getAction()).contains(texts);
		});
	}

	private static void assertLeadsByTheLease(ApplicationContext context, String session) {
		SessionEngine engine = context.getBean(SessionEngines.class).get(session);
		await().until(() -> engine.session().state() == SessionState.CONNECTING);
		assertThat(engine.leadership().leader()).isNotNull();
		assertThat(engine.router().inbox()).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "session.mode", "sessions.other.session.mode" })
	void withoutADatabaseTheStartFailsAndSaysWhy(String key) {
		assertRefused(
				this.withoutDatabase.withPropertyValues("gobridge.mqtt." + key + "=exclusive",
						"gobridge.mqtt.sessions.other.url=mqtt://127.0.0.1:" + Ports.free()),
				"gobridge.mqtt." + key, "keeps the lease and the inbox in a database", "spring.datasource.url");
	}

	@Test
	void springIntegrationIsNotNeeded() {
		this.exclusive.withClassLoader(new FilteredClassLoader("org.springframework.integration")).run((context) -> {
			assertThat(context).doesNotHaveBean(LeaderRoles.class);
			assertLeadsByTheLease(context, "default");
		});
	}

	@Test
	void aNamedSessionCanBeExclusiveAlone() {
		this.persistent
			.withPropertyValues("gobridge.mqtt.sessions.other.session.mode=exclusive",
					"gobridge.mqtt.sessions.other.url=mqtt://127.0.0.1:" + Ports.free())
			.run((context) -> {
				assertLeadsByTheLease(context, "other");
				assertThat(context.getBean(SessionEngines.class).get("default").settings().isReplicated()).isFalse();
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "inbox.enabled=false", "preset=none" })
	void aSwitchedOffInboxIsIgnoredWithOneWarning(String setting, CapturedOutput output) {
		this.exclusive
			.withPropertyValues("gobridge.mqtt." + setting,
					"gobridge.mqtt.sessions.other.url=mqtt://127.0.0.1:" + Ports.free())
			.run((context) -> {
				assertLeadsByTheLease(context, "default");
				assertLeadsByTheLease(context, "other");
			});
		assertThat(output).containsOnlyOnce(IGNORED).contains("gobridge.mqtt." + setting + " " + IGNORED);
	}

	@Test
	void anInboxThatIsNotSwitchedOffGetsNoWarning(CapturedOutput output) {
		this.exclusive.run((context) -> assertLeadsByTheLease(context, "default"));
		assertThat(output).doesNotContain(IGNORED);
	}

	@ParameterizedTest
	@ValueSource(strings = { "lock-key", "time-to-live" })
	void aPropertyOfTheLockIsIgnoredWithAWarning(String key, CapturedOutput output) {
		this.exclusive.withPropertyValues("gobridge.mqtt.exclusive." + key + "=20")
			.run((context) -> assertLeadsByTheLease(context, "default"));
		assertThat(output).contains("gobridge.mqtt.exclusive." + key + " was removed");
	}

	@ParameterizedTest
	@CsvSource({ "ledger.store=embedded,ledger.store,jdbc", "dead-letter.store=embedded,dead-letter.store,topic",
			"publish.outbox.store=embedded,publish.outbox.store,jdbc", "inbox.store=embedded,inbox.store,jdbc",
			"client-id-suffix=hostname,client-id-suffix,Remove", "exclusive.role=,exclusive.role,set a name" })
	void whatDoesNotGoTogetherIsNamed(String property, String key, String remedy) {
		assertRefused(this.exclusive.withPropertyValues("gobridge.mqtt." + property), key, remedy);
	}

	@Test
	void aCustomizerCannotMakeASessionExclusive() {
		assertRefused(
				this.persistent.withBean(MqttSessionCustomizer.class,
						() -> (session, settings) -> settings.mode(SessionMode.EXCLUSIVE)),
				"gobridge.mqtt.session.mode", "MqttSessionCustomizer", "Set this property");
	}

	@ParameterizedTest
	@EnumSource(names = { "TOPIC", "NONE" })
	void aPropertyChoosesAnotherPlaceForDeadLetters(DeadLetterStorage store) {
		this.exclusive.withPropertyValues("gobridge.mqtt.dead-letter.store=" + store).run((context) -> {
			assertLeadsByTheLease(context, "default");
			assertThat(context.getBean(SessionEngines.class).get("default").settings().stores().deadLetters())
				.isEqualTo(store);
		});
	}

}
