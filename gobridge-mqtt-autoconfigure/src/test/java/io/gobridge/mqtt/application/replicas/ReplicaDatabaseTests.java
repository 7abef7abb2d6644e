package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests where a replica gets its database connections, and which configurations fail its
 * start.
 */
@EnabledIfMosquitto
@Tag("slow")
class ReplicaDatabaseTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final ApplicationContextRunner application = TestApplication.runner(MqttJdbcAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.preset=replicated", "gobridge.mqtt.url=" + this.broker.url(),
				"gobridge.mqtt.client-id=fleet");

	private static String h2() {
		return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
	}

	private static long rows(String url, String table) {
		return new JdbcTemplate(new DriverManagerDataSource(url)).queryForObject("SELECT COUNT(*) FROM " + table,
				Long.class);
	}

	@Test
	void takeoverAndIntakeDoNotWaitForAnExhaustedPool() {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(h2() + ";INIT=CREATE SCHEMA IF NOT EXISTS OWN");
		pool.setSchema("OWN");
		pool.setMaximumPoolSize(1);
		this.application.withBean(DataSource.class, () -> pool)
			.withPropertyValues("gobridge.mqtt.auto-startup=false", "gobridge.mqtt.subscriptions[0].filter=readings")
			.run((context) -> {
				try (Connection only = pool.getConnection();
						TestClient device = TestClient.connect(this.broker.port())) {
					MqttSession session = context.getBean(MqttSession.class);
					session.start().join();
					SessionAwait.awaitActive(session);
					device.publish("readings", 1, "1");
					await().until(() -> context.getBean(SessionEngines.class).get("default").router().backlog() == 1);
					assertThat(only.createStatement().executeQuery("SELECT * FROM OWN.GOBRIDGE_INBOX").next()).isTrue();
				}
			});
	}

	@Test
	void aSecondDatabaseHasTheStoresAndTheApplicationKeepsItsOutbox() {
		String own = h2();
		String second = h2();
		this.application.withBean(DataSource.class, () -> new DriverManagerDataSource(own))
			.withPropertyValues("gobridge.mqtt.jdbc.url=" + second, "gobridge.mqtt.publish.outbox.store=jdbc",
					"gobridge.mqtt.subscriptions[0].filter=readings")
			.run((context) -> {
				assertThat(context).hasSingleBean(DataSource.class);
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				context.getBean(MqttTemplate.class).publishDurably("commands", "reboot").published().join();
				assertThat(List.of("GOBRIDGE_SESSION_LEASE", "GOBRIDGE_INBOX", "GOBRIDGE_LEDGER"))
					.allSatisfy((table) -> {
						assertThat(rows(second, table)).isPositive();
						assertThat(rows(own, table)).isZero();
					});
				assertThat(rows(own, "GOBRIDGE_OUTBOX_LEASE")).isPositive();
				assertThat(rows(second, "GOBRIDGE_OUTBOX_LEASE")).isZero();
			});
	}

	@Test
	void anApplicationWithoutADataSourceCanNameADatabase() {
		this.application.withPropertyValues("gobridge.mqtt.jdbc.url=" + h2())
			.run((context) -> SessionAwait.awaitActive(context.getBean(MqttSession.class)));
	}

	@Test
	void withoutAnyDatabaseTheStartNamesBothKeys() {
		assertThat(refusal(this.application).action()).contains("spring.datasource.url", "gobridge.mqtt.jdbc.url");
	}

	@Test
	void aDataSourceThatCannotBeCopiedAsksForTheUrl() {
		AbstractRoutingDataSource tenants = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				return "a";
			}

		};
		tenants.setTargetDataSources(Map.of("a", new DriverManagerDataSource(h2())));
		assertThat(refusal(this.application.withBean(DataSource.class, () -> tenants)).key())
			.isEqualTo("gobridge.mqtt.jdbc.url");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			ledger.store=embedded                         | ledger.store
			dead-letter.store=embedded                    | dead-letter.store
			publish.outbox.store=embedded                 | publish.outbox.store
			jdbc.url=                                     | jdbc.url
			jdbc.password=hunter2                         | jdbc.url
			jdbc.url=postgres://user:hunter2@localhost/db | jdbc.url
			""")
	void refusesWhatTheNextLeaderCouldNotReach(String setting, String key) {
		MqttConfigurationException refusal = refusal(withH2().withPropertyValues("gobridge.mqtt." + setting));
		assertThat(refusal.key()).isEqualTo("gobridge.mqtt." + key);
		assertThat(refusal).hasNoCause().hasMessageNotContaining("hunter2");
	}

	@Test
	void aRouteWithNoLocalNamesTheKeyOfTheSecondConnection() {
		withH2().withBean(Echoless.class)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("publish.own-connection=false"));
		withH2().withBean(Echoless.class)
			.withPropertyValues("gobridge.mqtt.publish.own-connection=false")
			.run((context) -> SessionAwait.awaitActive(context.getBean(MqttSession.class)));
	}

	@Test
	void missingTablesAreNamedWithTheirRemedy() {
		withH2().withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never").run((context) -> {
			assertThat(context.getBean(SessionEngines.class).isUnproven()).isTrue();
			assertThat(context.getBean(MqttSession.class).snapshot().degradations()).singleElement()
				.satisfies((problem) -> assertThat(problem.remedy()).contains("initialize-schema=always"));
		});
	}

	@Test
	void aStandbyForADirectoryPublishesOnItsOwnConnection(@TempDir Path directory) {
		ApplicationContextRunner resilient = this.application.withPropertyValues("gobridge.mqtt.preset=resilient",
				"gobridge.mqtt.publish.own-connection=true", "gobridge.mqtt.store.path=" + directory);
		resilient.run((active) -> resilient.run((standby) -> {
			try (TestClient device = TestClient.connect(this.broker.port())) {
				device.subscribe("commands", 1);
				standby.getBean(MqttTemplate.class).publish("commands", "reboot").join();
				await().until(() -> device.count() == 1);
				await().until(() -> standby.getBean(MqttSession.class).state() == SessionState.STANDBY);
			}
		}));
	}

	private ApplicationContextRunner withH2() {
		return this.application.withBean(DataSource.class, () -> new DriverManagerDataSource(h2()));
	}

	private static MqttConfigurationException refusal(ApplicationContextRunner application) {
		AtomicReference<Throwable> failure = new AtomicReference<>();
		application.run((context) -> failure.set(context.getStartupFailure()));
		assertThat(failure.get()).rootCause().isInstanceOf(MqttConfigurationException.class);
		return (MqttConfigurationException) NestedExceptionUtils.getRootCause(failure.get());
	}

	static class Echoless {

		@MqttRoute(topic = "commands", noLocal = true)
		void command(String command) {
		}

	}

}
