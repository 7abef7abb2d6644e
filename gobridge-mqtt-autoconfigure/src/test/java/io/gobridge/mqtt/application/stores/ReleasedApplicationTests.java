package io.gobridge.mqtt.application.stores;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.inventory.JdbcRecordStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.ReleasedData;
import io.gobridge.mqtt.store.Releases;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that an application continues with the data that an earlier release has stored.
 */
@Timeout(180)
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class ReleasedApplicationTests {

	/** Each later release has 23. */
	private static final Map<String, Long> DEAD_LETTERS = Map.of("f8974e9", 7L, "0fc4182", 13L, "21927824", 16L,
			"c798cb40", 21L);

	@TempDir
	Path directory;

	@ParameterizedTest
	@MethodSource("stores")
	void finishesStoredWorkAndStoresMore(String release, DatabaseKind kind) throws IOException {
		String store = (kind != null) ? "jdbc" : "embedded";
		try (ReleasedData data = new ReleasedData(release, kind, false);
				MosquittoBroker broker = MosquittoBroker.run()) {
			DataSource database = (kind != null) ? data.database() : null;
			ApplicationContextRunner runner = application(broker, store, "always");
			runner = (kind != null) ? runner.withBean(DataSource.class, () -> database)
					: runner.withPropertyValues("gobridge.mqtt.store.path=" + data.directory());
			runner.run((context) -> {
				Routes routes = context.getBean(Routes.class);
				if (!data.isFirstRelease()) {
					eventually(() -> assertThat(routes.handled).as("stored retries").hasValue(2));
					eventually(() -> assertThat(routes.published).as("the outbox").contains("out/ä/😀"));
				}
				MqttDeadLetters deadLetters = context.getBean(MqttDeadLetters.class);
				assertThat(deadLetters.count()).isEqualTo(DEAD_LETTERS.getOrDefault(release, 23L));
				// The message is retained, so that it arrives even if the route has not
				// subscribed yet.
				context.getBean(MqttOperations.class)
					.publishDurably("failing", "x", PublishOptions.builder().retain(true).build());
				eventually(() -> assertThat(deadLetters.list(DeadLetterFilter.ALL, null, 100))
					.extracting(DeadLetterMetadata::topic)
					.contains("failing"));
				routes.handled.set(0);
				deadLetters.redrive("handlerfailed").join();
				assertThat(routes.handled).hasValue(1);
				assertThat(deadLetters.find("handlerfailed")).isEmpty();
			});
		}
	}

	/** The tables of these releases lack a column of dead letters. */
	@ParameterizedTest
	@CsvSource({ "f8974e9, H2, 002", "0fc4182, H2, 003", "0fc4182, POSTGRESQL, 003", "0fc4182, MARIADB, 003" })
	void nothingIsLostWhileAMigrationIsMissing(String release, DatabaseKind kind, String migration, CapturedOutput log)
			throws IOException {
		String script = "R__gobridge_" + migration + ".sql";
		try (ReleasedData data = new ReleasedData(release, kind, false);
				MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port())) {
			Unreachable database = new Unreachable(data.database());
			JdbcTemplate sql = new JdbcTemplate(data.database());
			List<String> letters = sql.queryForList("SELECT ID FROM GOBRIDGE_DEAD_LETTER", String.class);
			// Without an inbox, only the broker has a message that is not acknowledged.
			ApplicationContextRunner runner = application(broker, "jdbc", "never")
				.withPropertyValues("gobridge.mqtt.inbox.enabled=false", "gobridge.mqtt.ledger.store=embedded");
			runner.withBean(DataSource.class, kind::create).run(SessionAwait::awaitActive);
			device.publish("failing", 1, "x");
			runner = runner.withBean(DataSource.class, () -> database);

			runner.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(script));

			database.down = true;
			int logged = log.length();
			runner.run((context) -> {
				eventually(() -> assertThat(context.getBean(Routes.class).failed).hasPositiveValue());
				database.down = false;
				eventually(() -> assertThat(log.toString().substring(logged)).contains(script));
				assertThatExceptionOfType(CompletionException.class)
					.isThrownBy(() -> context.getBean(JdbcStores.class).deadLetters().probe().join());
			});
			assertThat(sql.queryForList("SELECT ID FROM GOBRIDGE_DEAD_LETTER", String.class))
				.containsExactlyInAnyOrderElementsOf(letters);

			TestDatabase.create(data.database(), kind.platform());
			runner.run((context) -> eventually(
					() -> assertThat(sql.queryForList("SELECT TOPIC FROM GOBRIDGE_DEAD_LETTER", String.class))
						.contains("failing")));
		}
	}

	@ParameterizedTest
	@EnumSource
	void aReplicaThatFindsAnOldSchemaAfterItsStartLeadsOnceThatIsMigrated(DatabaseKind kind, CapturedOutput log) {
		Unreachable database = new Unreachable(kind.createAsOf("c43941ba"));
		database.down = true;
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			application(broker, "jdbc", "never").withPropertyValues("gobridge.mqtt.preset=replicated")
				.withBean(DataSource.class, () -> database)
				.run((context) -> {
					database.down = false;
					MqttSession session = context.getBean(MqttSession.class);
					eventually(() -> assertThat(log).contains("R__gobridge_007.sql"));
					eventually(() -> assertThat(session.snapshot().degradations())
						.anyMatch((problem) -> problem.text().contains("a table is missing")));
					assertThat(new JdbcTemplate(database).queryForList("SELECT HOLDER FROM GOBRIDGE_SESSION_LEASE",
							String.class))
						.allMatch(Objects::isNull);
					TestDatabase.create(database, kind.platform());
					SessionAwait.awaitActive(session);
				});
		}
	}

	@Test
	void deadLettersThatLackAMigrationDoNotCountAsNone() throws IOException {
		try (ReleasedData data = new ReleasedData("0fc4182", DatabaseKind.H2, false)) {
			assertThatExceptionOfType(StoreException.class).isThrownBy(new JdbcRecordStore(data.database())::groups)
				.withMessageContaining("store/jdbc/migration");
		}
	}

	private ApplicationContextRunner application(MosquittoBroker broker, String store, String initialize) {
		return TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(Routes.class)
			.withPropertyValues("spring.application.name=billing", "gobridge.mqtt.client-id=billing",
					"gobridge.mqtt.url=mqtt://127.0.0.1:" + broker.port(), "gobridge.mqtt.preset=resilient",
					"gobridge.mqtt.store.path=" + this.directory, "gobridge.mqtt.ledger.store=" + store,
					"gobridge.mqtt.dead-letter.store=" + store, "gobridge.mqtt.publish.outbox.store=" + store,
					"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.jdbc.initialize-schema=" + initialize);
	}

	static Stream<Arguments> stores() {
		return Releases.since("f8974e9")
			.flatMap((release) -> Stream.of(null, DatabaseKind.POSTGRESQL, DatabaseKind.MARIADB)
				.map((kind) -> Arguments.of(release, kind)));
	}

	private static void eventually(Runnable assertion) {
		Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion::run);
	}

	private static final class Unreachable extends AbstractDriverBasedDataSource {

		private final DataSource database;

		volatile boolean down;

		Unreachable(DataSource database) {
			this.database = database;
		}

		@Override
		protected Connection getConnectionFromDriver(Properties properties) throws SQLException {
			if (this.down) {
				throw new SQLException("The database is down", "08001");
			}
			return this.database.getConnection();
		}

	}

	static class Routes {

		private final AtomicInteger failed = new AtomicInteger();

		private final AtomicInteger handled = new AtomicInteger();

		private final List<String> published = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "plant", value = "plant/#", onFailure = OnFailure.RETRY_LATER)
		void plant(MqttDelivery delivery) {
			this.handled.incrementAndGet();
		}

		@MqttRoute("out/#")
		void out(MqttDelivery delivery) {
			this.published.add(delivery.topic());
		}

		@MqttRoute("failing")
		void failing(MqttDelivery delivery) {
			this.failed.incrementAndGet();
			throw new IllegalStateException("Expected");
		}

	}

}
