package io.gobridge.mqtt.deduplication;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.store.DatabaseKind;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests de-duplication end to end, from the broker to the handler's rows, on each
 * database and transaction manager.
 */
@ParameterizedClass(name = "{0}, jpa={1}")
@CsvSource({ "H2, false", "POSTGRESQL, false", "POSTGRESQL, true", "MARIADB, false" })
@EnabledIfMosquitto
@Tag("slow")
class DeduplicationTests {

	@AutoClose
	private static MosquittoBroker broker;

	private static ConfigurableApplicationContext context;

	private static JdbcTemplate jdbc;

	@AutoClose
	private final TestClient peer = TestClient.connect(broker.port());

	private final Map<String, long[]> before = new HashMap<>();

	private final AtomicBoolean first = new AtomicBoolean(true);

	@Parameter(0)
	DatabaseKind kind;

	@Parameter(1)
	boolean jpa;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@BeforeParameterizedClassInvocation
	static void start(DatabaseKind kind, boolean jpa) {
		DataSource database = kind.createEmpty();
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database);
		jdbc = new JdbcTemplate(pool);
		jdbc.execute("create table reading (amount int)");
		jdbc.execute("create table device (id int primary key)");
		jdbc.execute("insert into device values (1)");
		context = TestApplication
			.of(ReadingRoutes.class, JacksonAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
					GoBridgeMqttAutoConfiguration.class, MqttMetricsAutoConfiguration.class)
			.mqtt("url=" + broker.url(), "client-id=" + UUID.randomUUID(), "jdbc.initialize-schema=always",
					"preset=none", "ledger.store=jdbc", "dead-letter.store=jdbc", "publish.outbox.store=jdbc",
					"route.retry.initial-interval=1ms", "route.retry.max-retries=1",
					"route.retry-later.initial-interval=20ms")
			.properties("spring.application.name=meters")
			.beans((beans) -> register(beans, pool, jpa))
			.start()
			.awaitActive()
			.context();
		context.getBean(MqttMeters.class).bindTo(context.getBean(SimpleMeterRegistry.class));
	}

	private static void register(GenericApplicationContext beans, HikariDataSource pool, boolean jpa) {
		beans.registerBean(HikariDataSource.class, () -> pool);
		if (jpa) {
			beans.registerBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> {
				LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
				factory.setDataSource(pool);
				factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
				factory.setPackagesToScan(DeduplicationTests.class.getPackageName());
				return factory;
			});
		}
		beans.registerBean(PlatformTransactionManager.class,
				() -> jpa ? new JpaTransactionManager() : new JdbcTransactionManager(pool));
		beans.registerBean(SimpleMeterRegistry.class);
	}

	@AfterParameterizedClassInvocation
	static void stop() {
		if (context != null) {
			context.close();
		}
	}

	@BeforeEach
	void clear() {
		List.of("reading", "GOBRIDGE_MESSAGE_KEY", "GOBRIDGE_DEAD_LETTER")
			.forEach((table) -> jdbc.execute("delete from " + table));
		ReadingRoutes.CALLS.clear();
		ReadingRoutes.script = (values, acknowledgment) -> {
		};
		context.getBean(MqttRouteRegistry.class)
			.routes()
			.forEach((route) -> this.before.put(route.id(), counts(route.id())));
	}

	@Test
	@Tag("smoke")
	void aCopyIsSettledWithoutACallAndCounted() {
		send("single/a", "k=1", "k=1", "K=2", "k =3");
		send("single/b", "k=1");
		awaitCounts("single", 4, 1, 0);
		assertThat(rows()).containsExactly(1, 1, 2, 3);
		assertThat(ReadingRoutes.CALLS).hasSize(4);
		assertThat(context.getBean(SimpleMeterRegistry.class)
			.get("gobridge.mqtt.route.duplicates")
			.tag("route", "single")
			.functionCounter()
			.count()).isEqualTo(this.before.get("single")[1] + 1);
	}

	@Test
	void aReusedKeyIsADeadLetterThatARedriveHandlesOnce() {
		send("single/a", "k=1", "k=2", "k=2", "k=3");
		awaitCounts("single", 1, 0, 3);
		assertThat(deadLetters()).extracting(DeadLetterMetadata::code, DeadLetterMetadata::attempts)
			.containsOnly(tuple(DeadLetterCode.KEY_REUSED, 1));
		redriveAll();
		awaitCounts("single", 3, 1, 3);
		send("single/a", "k=1", "k=2", "k=3");
		awaitCounts("single", 3, 4, 3);
		assertThat(rows()).containsExactly(1, 2, 3);
	}

	@Test
	void aMissingOrReusedKeyIsADeadLetterOnARouteThatDrops() {
		this.peer.publish("declared/a", 1, "{\"value\":1}");
		send("declared/a", " =2", "k=3", "k=4");
		awaitCounts("declared", 1, 0, 3);
		assertThat(deadLetters()).extracting(DeadLetterMetadata::code)
			.containsExactlyInAnyOrder(DeadLetterCode.KEY_MISSING, DeadLetterCode.KEY_MISSING,
					DeadLetterCode.KEY_REUSED);
		assertThat(ReadingRoutes.CALLS).containsExactly(List.of(3));
	}

	@Test
	void aCheckedExceptionRollsBackKeyRowsAndPublishesAndTheReplyFollowsTheCommit() {
		this.peer.subscribe("out/#", 1);
		List<Integer> isolation = new CopyOnWriteArrayList<>();
		ReadingRoutes.script = (values, acknowledgment) -> {
			isolation.add(TransactionSynchronizationManager.getCurrentTransactionIsolationLevel());
			boolean fails = this.first.getAndSet(false);
			context.getBean(MqttTemplate.class).publishDurably("out/event", fails ? "undone" : "committed");
			if (fails) {
				throw new IOException("checked");
			}
		};
		send("declared/a", "k=1");
		await().until(() -> this.peer.count() >= 2);
		assertThat(this.peer.messages()).extracting(TestClient.Received::payload)
			.containsExactlyInAnyOrder("committed", "stored 1");
		assertThat(rows()).containsExactly(1);
		assertThat(isolation).containsOnly(TransactionDefinition.ISOLATION_SERIALIZABLE);
		awaitCounts("declared", 1, 0, 0);
	}

	@Test
	void aFailedCommitSendsNoReply() {
		this.peer.subscribe("out/#", 1);
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (values.contains(1)) {
				TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
			}
		};
		send("declared/a", "k=1", "k=2");
		awaitCounts("declared", 1, 0, 0);
		await().until(() -> this.peer.count() >= 1);
		assertThat(this.peer.messages()).extracting(TestClient.Received::payload).containsExactly("stored 2");
		assertThat(rows()).containsExactly(2);
	}

	@Test
	void theHandlersOwnDuplicateKeyIsAFailure() {
		ReadingRoutes.script = (values, acknowledgment) -> jdbc.update("insert into device values (1)");
		send("single/a", "k=1");
		awaitCounts("single", 0, 0, 1);
		assertThat(deadLetters()).extracting(DeadLetterMetadata::code, DeadLetterMetadata::exceptionClass)
			.containsExactly(tuple(DeadLetterCode.HANDLER_FAILED, DuplicateKeyException.class.getName()));
		ReadingRoutes.script = (values, acknowledgment) -> {
		};
		redriveAll();
		send("single/a", "k=1");
		awaitCounts("single", 1, 1, 1);
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aRollbackThatTheHandlerDoesNotReportIsAFailure() {
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (!this.first.getAndSet(false)) {
				return;
			}
			if (this.kind == DatabaseKind.POSTGRESQL) {
				assertThatThrownBy(() -> jdbc.update("insert into device values (1)"))
					.isInstanceOf(DuplicateKeyException.class);
			}
			else {
				// Imitate the database's rollback after a deadlock: the next statement
				// begins a new transaction.
				jdbc.execute("rollback");
				jdbc.update("insert into reading values (99)");
			}
		};
		send("single/a", "k=1");
		int deadLetters = 0;
		if (this.kind == DatabaseKind.POSTGRESQL) {
			// A retry would meet the same error.
			deadLetters = 1;
			awaitCounts("single", 0, 0, 1);
			assertThat(rows()).isEmpty();
			redriveAll();
		}
		awaitCounts("single", 1, 0, deadLetters);
		assertThat(rows()).containsExactly(1);
		assertThat(ReadingRoutes.CALLS).hasSize(2);
	}

	@Test
	void aConnectionThatEndsAfterTheLastStatementCostsNoMessage() {
		assumeTrue(this.kind == DatabaseKind.POSTGRESQL, "Elsewhere a statement precedes the commit");
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (this.first.getAndSet(false)) {
				int backend = jdbc.queryForObject("select pg_backend_pid()", Integer.class);
				CompletableFuture.runAsync(() -> jdbc.execute("select pg_terminate_backend(" + backend + ", 20000)"))
					.join();
			}
		};
		send("single/a", "k=1");
		awaitCounts("single", 1, 0, 0);
		assertThat(rows()).containsExactly(1);
		assertThat(ReadingRoutes.CALLS).hasSize(2);
	}

	@Test
	void aFailureAfterTheCommitMakesTheRetryADuplicate() {
		ReadingRoutes.script = (values, acknowledgment) -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					throw new IllegalStateException("As if the answer to the commit were lost");
				}
			});
		send("single/a", "k=1");
		awaitCounts("single", 0, 1, 0);
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aRejectedMessageKeepsNoKeyAndAnEarlyAcknowledgementWaitsForTheCommit() {
		ReadingRoutes.script = (values, acknowledgment) -> acknowledgment.reject("not now");
		send("single/a", "k=1");
		awaitCounts("single", 0, 0, 1);
		assertThat(rows()).isEmpty();
		ReadingRoutes.script = (values, acknowledgment) -> {
			acknowledgment.acknowledge().join();
			if (this.first.getAndSet(false)) {
				throw new IllegalStateException("after the acknowledgement");
			}
		};
		send("single/a", "k=1");
		awaitCounts("single", 1, 0, 1);
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aReportedFailureRollsBackAndIsRetried() {
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (this.first.getAndSet(false)) {
				acknowledgment.fail(new IllegalStateException("reported")).join();
			}
		};
		send("single/a", "k=1");
		awaitCounts("single", 1, 0, 0);
		assertThat(ReadingRoutes.CALLS).hasSize(2);
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aStoredRetryIsADuplicateOrADeadLetterOnceItsKeyIsKnown() {
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (this.first.getAndSet(false)) {
				// Wait until the other three messages are queued, so that the stored
				// retries come after all four.
				await().until(() -> context.getBean(SimpleMeterRegistry.class)
					.get("gobridge.mqtt.route.queued")
					.tag("route", "later")
					.gauge()
					.value() == 3);
			}
			if (ReadingRoutes.CALLS.size() <= 4) {
				throw new IllegalStateException("both attempts of the first two messages");
			}
		};
		send("later/a", "k=1", "j=3", "j=3", "k=2");
		awaitCounts("later", 2, 1, 1);
		assertThat(deadLetters()).extracting(DeadLetterMetadata::code).containsExactly(DeadLetterCode.KEY_REUSED);
		redriveAll();
		assertThat(rows()).containsExactly(1, 2, 3);
	}

	@Test
	void aBatchGetsOnlyItsNewMessages() {
		send("batch/a", "c=3", "a=1", "c=3", "b=2", "a=9");
		awaitCounts("batch", 3, 1, 1);
		send("batch/a", "a=1", "e=5", "b=8", "d=4", "=7");
		awaitCounts("batch", 5, 2, 3);
		send("batch/a", "a=1", "b=2", "c=3", "d=4", "e=5");
		awaitCounts("batch", 5, 7, 3);
		assertThat(ReadingRoutes.CALLS).containsExactly(List.of(3, 1, 2), List.of(5, 4));
		assertThat(rows()).containsExactly(1, 2, 3, 4, 5);
	}

	@Test
	void aFailedBatchSettlesNeitherItsPrefixNorCopiesOfTheFailedMessage() {
		ReadingRoutes.script = (values, acknowledgment) -> {
			if (values.contains(2)) {
				throw new MqttBatchException(values.indexOf(2), new IllegalArgumentException("two"));
			}
		};
		send("batch/a", "a=1", "a=1", "b=2", "b=2", "c=3");
		awaitCounts("batch", 2, 1, 2);
		assertThat(rows()).containsExactly(1, 3);
		assertThat(ReadingRoutes.CALLS).startsWith(List.of(1, 2, 3), List.of(1));
		assertThat(deadLetters()).extracting(DeadLetterMetadata::exceptionClass)
			.containsOnly(IllegalArgumentException.class.getName());
		ReadingRoutes.script = (values, acknowledgment) -> {
		};
		redriveAll();
		assertThat(rows()).containsExactly(1, 2, 3);
	}

	/** Publishes readings written as {@code id=value}. */
	private void send(String topic, String... readings) {
		for (String reading : readings) {
			this.peer.publish(topic, 1, "{\"id\":\"%s\",\"value\":%s}".formatted((Object[]) reading.split("=")));
		}
	}

	private void awaitCounts(String id, long handled, long duplicates, long deadLettered) {
		long[] then = this.before.get(id);
		await().untilAsserted(() -> assertThat(counts(id)).as("handled, duplicates, dead letters")
			.containsExactly(then[0] + handled, then[1] + duplicates, then[2] + deadLettered));
	}

	private static long[] counts(String id) {
		RouteRegistration route = context.getBean(DefaultMqttRouteRegistry.class).find(id);
		return new long[] { route.snapshot().handled(), route.duplicates(), route.snapshot().deadLettered() };
	}

	private static List<Integer> rows() {
		return jdbc.queryForList("select amount from reading order by amount", Integer.class);
	}

	private static List<DeadLetterMetadata> deadLetters() {
		return context.getBean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 100);
	}

	private static void redriveAll() {
		deadLetters().forEach(
				(letter) -> assertThat(context.getBean(MqttDeadLetters.class).redrive(letter.id()).join().outcome())
					.isEqualTo(RedriveResult.Outcome.HANDLED));
	}

}
