package io.gobridge.mqtt.application.failures;

import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Backlogs that an outage must not turn into dead letters.
 */
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
class WaitingBacklogTests {

	private static final List<String> NUMBERS = List.of("1", "2", "3");

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient peer = TestClient.connect(this.broker.port());

	@TempDir
	Path store;

	@AfterEach
	void stop() {
		this.peer.close();
		this.broker.close();
	}

	@Test
	void theBacklogOfAnInboxThatWasSwitchedOffWaitsAndLaterMessagesDoNot() {
		Callback callback = new Callback();
		ApplicationContextRunner application = application().withBean(Callback.class, () -> callback);
		application.run((context) -> {
			publish(context);
			await().until(() -> callback.calls.get() > 2);
		});
		callback.calls.set(0);
		application.withPropertyValues("gobridge.mqtt.inbox.enabled=false").run((context) -> {
			await().until(() -> callback.calls.get() > 2);
			assertThat(route(context, "callback").failed()).isZero();
			assertThat(outages(context)).singleElement().matches((outage) -> outage.text().contains("in the inbox"));
			callback.down = false;
			await().untilAsserted(() -> assertThat(callback.done).isEqualTo(NUMBERS));
			await().until(() -> route(context, "callback").handled() == NUMBERS.size());
			callback.down = true;
			publish(context);
			await().until(() -> route(context, "callback").failed() == NUMBERS.size());
		});
	}

	@Test
	@EnabledIfPostgreSql
	void aReadOnlyServerIsWaitedForButAReadOnlyTransactionIsNot() {
		try (PostgreSql database = PostgreSql.start()) {
			DataSource connections = database.dataSource();
			JdbcTemplate jdbc = new JdbcTemplate(connections);
			jdbc.execute("create table reading (route text, value text, position serial)");
			jdbc.execute("alter database postgres set default_transaction_read_only = on");
			JdbcTransactionManager manager = new JdbcTransactionManager(connections);
			application().withPropertyValues(
					"gobridge.mqtt.route.retry.not-retryable=org.springframework.dao.NonTransientDataAccessException",
					"gobridge.mqtt.route.retry.retryable=org.springframework.dao.DataAccessResourceFailureException")
				.withBean(JdbcTransactionManager.class, () -> manager)
				.withBean(Readings.class, () -> new Readings(jdbc, manager))
				.run((context) -> {
					publish(context);
					await().until(() -> route(context, "mistaken").deadLettered() == NUMBERS.size());
					await().untilAsserted(() -> assertThat(outages(context)).extracting(Degradation::subject)
						.containsExactlyInAnyOrder("transactional", "lookup"));
					jdbc.execute("begin read write; alter database postgres reset all; commit");
					await().untilAsserted(() -> assertThat(List.of("transactional", "lookup"))
						.allSatisfy((route) -> assertThat(jdbc.queryForList(
								"select value from reading where route = ? order by position", String.class, route))
							.isEqualTo(NUMBERS)));
				});
		}
	}

	/**
	 * Retries are off, so any failure that the route does not treat as an outage becomes
	 * a dead letter at once.
	 */
	private ApplicationContextRunner application() {
		return TestApplication.runner()
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.client-id=backlog",
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.route.retry.max-retries=0");
	}

	private void publish(ApplicationContext context) {
		SessionAwait.awaitActive(context.getBean(MqttSession.class));
		NUMBERS.forEach((number) -> this.peer.publish("in", 1, number));
	}

	private static MqttRouteSnapshot route(ApplicationContext context, String id) {
		return context.getBean(MqttRouteRegistry.class)
			.routes()
			.stream()
			.filter((route) -> route.id().equals(id))
			.findFirst()
			.orElseThrow();
	}

	private static List<Degradation> outages(ApplicationContext context) {
		return context.getBean(MqttSession.class)
			.snapshot()
			.degradations()
			.stream()
			.filter((problem) -> problem.reason() == Degradation.Reason.OUTAGE)
			.toList();
	}

	static class Callback {

		final AtomicInteger calls = new AtomicInteger();

		final List<String> done = new CopyOnWriteArrayList<>();

		volatile boolean down = true;

		@MqttRoute(id = "callback", topic = "in")
		void call(String value) throws ConnectException {
			this.calls.incrementAndGet();
			if (this.down) {
				throw new ConnectException();
			}
			this.done.add(value);
		}

	}

	static class Readings {

		private final JdbcTemplate jdbc;

		private final TransactionTemplate writing;

		private final TransactionTemplate reading;

		Readings(JdbcTemplate jdbc, JdbcTransactionManager manager) {
			this.jdbc = jdbc;
			this.writing = new TransactionTemplate(manager);
			this.reading = new TransactionTemplate(manager);
			this.reading.setReadOnly(true);
		}

		@MqttRoute(id = "transactional", topic = "in")
		void transactional(String value) {
			this.writing.executeWithoutResult((status) -> insert("transactional", value));
		}

		/**
		 * The read-only transaction fails for an unrelated reason. The insert that the
		 * server refuses afterwards must still count as an outage.
		 */
		@MqttRoute(id = "lookup", topic = "in")
		void lookup(String value) {
			assertThatExceptionOfType(EmptyResultDataAccessException.class).isThrownBy(() -> this.reading
				.executeWithoutResult((status) -> this.jdbc.queryForObject("select 1 where false", Integer.class)));
			insert("lookup", value);
		}

		@MqttRoute(id = "mistaken", topic = "in")
		void mistaken(String value) {
			this.reading.executeWithoutResult((status) -> insert("mistaken", value));
		}

		private void insert(String route, String value) {
			this.jdbc.update("insert into reading (route, value) values (?, ?)", route, value);
		}

	}

}
