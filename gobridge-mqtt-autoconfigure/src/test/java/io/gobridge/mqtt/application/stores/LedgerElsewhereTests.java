package io.gobridge.mqtt.application.stores;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.application.failures.FailurePolicyTests;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * An application whose ledger is not on its disk may have no disk that lasts, so it has
 * to choose where its messages wait.
 */
@EnabledIfMosquitto
@Tag("slow")
class LedgerElsewhereTests {

	private static final String JDBC = "ledger.store=jdbc";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final Readings readings = new Readings();

	@TempDir
	Path store;

	@Test
	void aLedgerInTheDatabaseNeedsAPreset() {
		assertRefused(withRoute(JDBC));
	}

	@Test
	void soDoesACustomLedger() {
		assertRefused(withRoute().withBean(FailurePolicyTests.OwnLedger.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "preset=resilient", "preset=replicated", "preset=none", "inbox.enabled=true",
			"inbox.enabled=false", "session.mode=exclusive", "session.mode=ephemeral" })
	void aSessionThatHasChosenHandlesItsMessages(String choice) {
		assertHandles(withRoute(JDBC, choice));
	}

	@Test
	void deadLettersInTheDatabaseNeedNoPreset() {
		assertHandles(withRoute("dead-letter.store=jdbc"));
	}

	@Test
	void aSessionWithoutRoutesNeedsNoPreset() {
		application(JDBC).run((context) -> {
			assertThat(context).hasNotFailed();
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
		});
	}

	@Test
	void aSessionWhoseRouteComesLaterLeavesItsMessagesAtTheBroker() {
		DataSource database = DatabaseKind.H2.create();
		application(database, JDBC, "preset=none").run((context) -> register(context.getBean(MqttRouteRegistry.class)));
		try (TestClient device = TestClient.connect(this.broker.port())) {
			device.publish("readings", 1, "queued");
		}
		TestApplication upgraded = TestApplication.of(TestApplication.StarterWithDatabase.class, LateRoute.class)
			.bean(DataSource.class, database)
			.properties("spring.application.name=meters")
			.mqtt(JDBC, "url=" + this.broker.url(), "store.path=" + this.store.resolve("vanishing"));
		assertThatThrownBy(upgraded::start).hasStackTraceContaining("'replicated'");
		application(database, JDBC, "preset=none").withBean(Readings.class, () -> this.readings)
			.run((context) -> await().until(() -> this.readings.handled.contains("queued")));
	}

	private static void register(MqttRouteRegistry routes) {
		routes.register(MqttRouteDefinition.builder("readings").topic("readings").handler((delivery) -> {
		}).build()).join();
	}

	private static void assertRefused(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("gobridge.mqtt.preset", "'resilient'", "'replicated'", "'none'"));
	}

	private void assertHandles(ApplicationContextRunner application) {
		application.run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			try (TestClient device = TestClient.connect(this.broker.port())) {
				device.publish("readings", 1, "21.5");
			}
			await().until(() -> this.readings.handled.contains("21.5"));
		});
	}

	private ApplicationContextRunner withRoute(String... keys) {
		return application(keys).withBean(Readings.class, () -> this.readings);
	}

	private ApplicationContextRunner application(String... keys) {
		return application(DatabaseKind.H2.create(), keys);
	}

	private ApplicationContextRunner application(DataSource database, String... keys) {
		return TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(DataSource.class, () -> database)
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.store)
			.withPropertyValues(Stream.of(keys).map("gobridge.mqtt."::concat).toArray(String[]::new));
	}

	/** Registers its route once the queued message has arrived. */
	record LateRoute(SessionEngines sessions, MqttRouteRegistry routes) implements ApplicationRunner {

		@Override
		public void run(ApplicationArguments arguments) {
			Router router = this.sessions.get("default").router();
			await().until(() -> router.snapshot().unsettled() + router.backlog() > 0);
			register(this.routes);
		}

	}

	static class Readings {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) {
			this.handled.add(reading);
		}

	}

}
