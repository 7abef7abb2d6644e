package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests {@code route.transaction-idle-timeout} with handlers that block inside their
 * transaction.
 */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class IdleTimeoutTests {

	private static final String KEY = "gobridge.mqtt.route.transaction-idle-timeout";

	@TempDir
	Path directory;

	private ApplicationContextRunner application(String url) {
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=counter", "gobridge.mqtt.url=" + url,
					"gobridge.mqtt.preset=none", "gobridge.mqtt.store.path=" + this.directory,
					"gobridge.mqtt.route.retry.initial-interval=1ms", "gobridge.mqtt.jdbc.initialize-schema=always");
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, deduplicate-by=payload, 1", "POSTGRESQL, transaction-size=10, 1",
			"POSTGRESQL, transaction-size=10, 3", "MARIADB, deduplicate-by=payload, 1",
			"MARIADB, transaction-size=10, 3" })
	void theLocksOfAnIdleTransactionAreFreedAndItsMessagesAreHandledAgain(DatabaseKind kind, String setting,
			int messages) {
		DataSource database = kind.createEmpty();
		JdbcTemplate other = new JdbcTemplate(database);
		other.execute("create table counter (id int primary key, total int)");
		other.execute("insert into counter values (1, 0)");
		String timeout = (kind == DatabaseKind.POSTGRESQL) ? "show idle_in_transaction_session_timeout"
				: "select concat_ws(' ', @@session.wait_timeout, @gobridge_handler_wait_timeout)";
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				HikariDataSource pool = SharingApplication.pooled(database)) {
			pool.setMaximumPoolSize(1);
			Counter counter = new Counter(new JdbcTemplate(pool));
			application(broker.url()).withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool))
				.withBean(Counter.class, () -> counter)
				.withPropertyValues(KEY + "=1s", "gobridge.mqtt.routes.count." + setting)
				.run((context) -> {
					SessionAwait.awaitActive(context.getBean(MqttSession.class));
					Router router = context.getBean(SessionEngines.class).parts().get(0).router();
					// The first message blocks the handler, so that the following
					// messages queue up and can share a transaction.
					device.publish("count", 1, "block");
					IntStream.range(0, messages).forEach((id) -> device.publish("count", 1, "m" + id));
					await().until(() -> router.snapshot().unsettled() == messages + 1);
					counter.unblocked.countDown();
					await().until(counter.locked::get);

					other.update("update counter set total = total + 100");

					counter.woken.countDown();
					await().until(() -> router.snapshot().unsettled() == 0);
					assertThat(other.queryForObject("select total from counter", Integer.class))
						.isEqualTo(100 + messages);
					assertThat(context.getBean(MqttDeadLetters.class).count()).isZero();
					assertThat(counter.jdbc.queryForObject(timeout, String.class))
						.isEqualTo(other.queryForObject(timeout, String.class));
				});
		}
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, deduplicate-by=payload, slow", "POSTGRESQL, deduplicate-by=payload, slow and writing",
			"POSTGRESQL, transaction-size=10, slow", "MARIADB, deduplicate-by=payload, slow and writing",
			"MARIADB, transaction-size=10, slow" })
	void aMessageThatAlwaysOutlastsTheTimeoutIsGivenUpAndTheLogNamesTheProperty(DatabaseKind kind, String setting,
			String message, CapturedOutput output) {
		DataSource database = kind.createEmpty();
		JdbcTemplate other = new JdbcTemplate(database);
		other.execute("create table counter (id int primary key, total int)");
		other.execute("insert into counter values (1, 0)");
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				HikariDataSource pool = SharingApplication.pooled(database)) {
			application(broker.url()).withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool))
				.withBean(SlowCounter.class, () -> new SlowCounter(new JdbcTemplate(pool), other))
				.withPropertyValues(KEY + "=1s", "gobridge.mqtt.routes.count." + setting,
						"gobridge.mqtt.route.on-outage=wait", "gobridge.mqtt.route.outage-timeout=1ms",
						"gobridge.mqtt.route.retry.max-retries=0")
				.run((context) -> {
					SessionAwait.awaitActive(context.getBean(MqttSession.class));
					Router router = context.getBean(SessionEngines.class).parts().get(0).router();
					device.publish("count", 1, message);
					device.publish("count", 1, "quick");

					await().until(() -> context.getBean(MqttDeadLetters.class).count() == 1
							&& router.snapshot().unsettled() == 0);

					assertThat(other.queryForObject("select total from counter", Integer.class)).isOne();
					assertThat(output).contains("raise route.transaction-idle-timeout");
				});
		}
	}

	@Test
	void theTimeoutAppliesToTheTransactionOfABatch() throws Exception {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		JdbcTemplate jdbc = new JdbcTemplate(database);
		List<MessageKeys.Key> keys = Stream.of(new byte[] { 1 }, new byte[] { 2 })
			.map((value) -> TestKeys.of(MessageKeys.Key.digest(value), MessageKeys.Key.digest(value)))
			.toList();
		try (JdbcDeduplication deduplication = new JdbcDeduplication(
				new StaticListableBeanFactory(Map.of("manager", new JdbcTransactionManager(database))), "counter",
				(session) -> Duration.ofDays(1), (session) -> DeduplicationKeys.DIGEST,
				(session) -> Duration.ofSeconds(40), (connection) -> true, SessionClock.SYSTEM, () -> null)) {
			String seen = deduplication.open("default", null)
				.transact(keys, false, (verdicts) -> verdicts
						+ jdbc.queryForObject("show idle_in_transaction_session_timeout", String.class));

			assertThat(seen).isEqualTo("[NEW, NEW]40s");
		}
	}

	@Test
	void aNegativeTimeoutIsRefused() {
		application("tcp://127.0.0.1:" + Ports.free()).withPropertyValues(KEY + "=-1s")
			.run((context) -> assertThat(context).getFailure().hasMessageContainingAll(KEY, "is PT-1S"));
	}

	record SlowCounter(JdbcTemplate jdbc, JdbcTemplate other) {

		@MqttRoute(id = "count", topic = "count")
		void count(String message) {
			this.jdbc.update("update counter set total = total + 1");
			if (message.startsWith("slow")) {
				// Blocks on the handler's own row lock until the database has ended the
				// handler's transaction.
				this.other.update("update counter set total = total");
			}
			if (message.endsWith("writing")) {
				this.jdbc.update("update counter set total = total + 1");
			}
		}

	}

	static class Counter {

		final CountDownLatch unblocked = new CountDownLatch(1);

		final AtomicBoolean locked = new AtomicBoolean();

		final CountDownLatch woken = new CountDownLatch(1);

		final JdbcTemplate jdbc;

		Counter(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@MqttRoute(id = "count", topic = "count")
		void count(String message) throws InterruptedException {
			if (message.equals("block")) {
				this.unblocked.await();
				return;
			}
			this.jdbc.update("update counter set total = total + 1");
			this.locked.set(true);
			this.woken.await();
		}

	}

}
