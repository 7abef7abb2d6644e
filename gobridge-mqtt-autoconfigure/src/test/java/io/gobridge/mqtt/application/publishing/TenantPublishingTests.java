package io.gobridge.mqtt.application.publishing;

import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.Tenants;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests an application whose tenant has a database with the starter's tables. */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TenantPublishingTests {

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private AutoCloseable server;

	@TempDir
	private Path directory;

	private DataSource main;

	private DataSource north;

	@AfterEach
	void close() throws Exception {
		Tenants.selectNone();
		if (this.server != null) {
			this.server.close();
		}
	}

	@ParameterizedTest
	@CsvSource({ "H2, resilient, 1", "POSTGRESQL, resilient, 10", "POSTGRESQL, replicated, 1",
			"MARIADB, replicated, 10" })
	void eachCommittedPublishOfAHandlerArrivesOnce(DatabaseKind kind, String preset, int transactionSize,
			CapturedOutput output) {
		List<String> numbers = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
		application(kind, preset)
			.withPropertyValues("gobridge.mqtt.routes.readings.transaction-size=" + transactionSize)
			.run((context) -> {
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				numbers.subList(0, 25).forEach((number) -> this.device.publish("readings", 1, number));
				this.device.publish("readings", 1, "-1");
				numbers.subList(25, 50).forEach((number) -> this.device.publish("readings", 1, number));
				await().atMost(PATIENCE).until(() -> this.device.count() >= numbers.size());
			});
		assertThat(this.device.messages()).map(TestClient.Received::payload).isEqualTo(numbers);
		assertThat(new JdbcTemplate(this.north).queryForList("SELECT n FROM reading ORDER BY n", String.class))
			.isEqualTo(numbers);
		assertThat(output.getAll()).containsOnlyOnce("a failed commit may still publish")
			.doesNotContain("never expire");
	}

	@Test
	void aStandbyPublishesWhileATenantIsSelected() {
		ApplicationContextRunner replica = application(DatabaseKind.POSTGRESQL, "replicated");
		replica.run((leader) -> {
			SessionAwait.awaitActive(leader.getBean(MqttSession.class));
			replica.run((standby) -> {
				Tenants.selectNorth();
				standby.getBean(MqttOperations.class)
					.publishDurably("stored", "1")
					.published()
					.get(1, TimeUnit.MINUTES);
				await().until(() -> this.device.count() == 1);
			});
		});
	}

	@Test
	void deadLettersAreFoundAndDeletedWhileATenantIsSelected() {
		application(DatabaseKind.H2, "resilient").run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			this.device.publish("readings", 1, "no number");
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			await().until(() -> letters.count() == 1);
			Tenants.selectNorth();
			assertThat(letters.count()).isOne();
			String id = letters.list(DeadLetterFilter.ALL, null, 1).get(0).id();
			assertThat(letters.find(id)).isPresent();
			assertThat(letters.delete(id)).isTrue();
		});
	}

	@ParameterizedTest
	@CsvSource({ "H2, resilient", "POSTGRESQL, resilient", "POSTGRESQL, replicated" })
	void aStrandedRowIsSentOnceItIsCopiedToTheDefaultDatabase(DatabaseKind kind, String preset) {
		ApplicationContextRunner application = application(kind, preset);
		application.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free())
			.run((context) -> context.getBean(MqttOperations.class).publishDurably("stored", "1").stored().join());
		JdbcTemplate sql = new JdbcTemplate(this.main);
		String columns = "OUTBOX, MESSAGE, TOPIC, STORED_AT, STATE, CONTENT";
		Object[] row = sql.queryForMap("SELECT " + columns + " FROM GOBRIDGE_OUTBOX WHERE STATE = 0")
			.values()
			.toArray();
		sql.update("DELETE FROM GOBRIDGE_OUTBOX");
		application.run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			sql.update("INSERT INTO GOBRIDGE_OUTBOX (" + columns + ") VALUES (?, ?, ?, ?, ?, ?)", row);
			await().atMost(PATIENCE).until(() -> this.device.count() == 1);
		});
	}

	private ApplicationContextRunner application(DatabaseKind kind, String preset) {
		this.main = kind.create();
		this.north = otherDatabase(kind);
		TestDatabase.create(this.north, kind.platform());
		new JdbcTemplate(this.north).execute("CREATE TABLE reading (n INT CHECK (n >= 0))");
		this.device.subscribe("stored", 1);
		DataSource router = Tenants.router(this.main, this.north);
		String[] stores = preset.equals("replicated")
				? new JdbcTemplate(this.main).execute((Connection connection) -> new String[] {
						"gobridge.mqtt.jdbc.url=" + connection.getMetaData().getURL(),
						"gobridge.mqtt.jdbc.username=" + connection.getMetaData().getUserName().split("@")[0] })
				: new String[] { "gobridge.mqtt.dead-letter.store=jdbc" };
		return TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(DataSource.class, () -> router)
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(router))
			.withUserConfiguration(Readings.class, North.class)
			.withPropertyValues(stores)
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.preset=" + preset,
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.directory,
					"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.route.retry.max-retries=1",
					"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.publish.outbox.store=jdbc");
	}

	private DataSource otherDatabase(DatabaseKind kind) {
		if (kind == DatabaseKind.POSTGRESQL) {
			PostgreSql database = PostgreSql.shared();
			this.server = database;
			return database.dataSource();
		}
		if (kind == DatabaseKind.MARIADB) {
			MariaDb database = MariaDb.startWith();
			this.server = database;
			return database.dataSource();
		}
		return kind.createEmpty();
	}

	record Readings(DataSource database, MqttOperations mqtt) {

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload")
		void store(int number) {
			this.mqtt.publishDurably("stored", Integer.toString(number));
			new JdbcTemplate(this.database).update("INSERT INTO reading VALUES (?)", number);
		}

	}

	static class North implements MqttHandlerInterceptor {

		@Override
		public void beforeAttempt(MqttAttempt attempt) {
			Tenants.selectNorth();
		}

		@Override
		public void afterAttempt(MqttAttempt attempt, Throwable failure) {
			Tenants.selectNone();
		}

	}

}
