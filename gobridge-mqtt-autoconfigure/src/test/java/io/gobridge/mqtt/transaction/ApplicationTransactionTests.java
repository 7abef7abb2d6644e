package io.gobridge.mqtt.transaction;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests durable publishes, batches and manual acknowledgements inside the application's
 * own transactions. Runs on PostgreSQL, with each transaction manager and auto-commit
 * setting.
 */
@ParameterizedClass(name = "jpa={0}, autoCommit={1}")
@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
@EnabledIfPostgreSql
@EnabledIfMosquitto
@Tag("slow")
class ApplicationTransactionTests {

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	private static final int WAIT_SECONDS = 10;

	private static PostgreSql database;

	private static MosquittoBroker broker;

	private static TestClient peer;

	private static ConfigurableApplicationContext context;

	private static JdbcTemplate jdbc;

	private final String topic = "out/" + UUID.randomUUID();

	private final List<DurablePublish> publishes = new CopyOnWriteArrayList<>();

	@Parameter(0)
	boolean jpa;

	@Parameter(1)
	boolean autoCommit;

	@BeforeAll
	static void startServers() {
		database = PostgreSql.start();
		TestDatabase.create(database.dataSource(), "postgresql");
		new JdbcTemplate(database.dataSource()).execute("create table item (n int check (n <> 7))");
		new JdbcTemplate(database.dataSource())
			.execute("alter table gobridge_outbox add check (topic <> 'unstorable')");
		broker = MosquittoBroker.run();
		peer = TestClient.connect(broker.port());
		peer.subscribe("out/#", 1);
	}

	@AfterAll
	static void stopServers() {
		peer.close();
		broker.close();
		database.close();
	}

	@BeforeParameterizedClassInvocation
	static void start(boolean jpa, boolean autoCommit) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database.dataSource());
		pool.setAutoCommit(autoCommit);
		jdbc = new JdbcTemplate(pool);
		context = TestApplication
			.of(TransactionalRoutes.class, JacksonAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
					GoBridgeMqttAutoConfiguration.class)
			.mqtt("url=" + broker.url(), "client-id=" + UUID.randomUUID(), "preset=none", "ledger.store=jdbc",
					"dead-letter.store=jdbc", "publish.outbox.store=jdbc", "publish.outbox.name=" + UUID.randomUUID(),
					"route.retry.initial-interval=1ms", "routes.waiting.retry.max-retries=1000000",
					"routes.waiting.retry.not-retryable=java.lang.Exception",
					"routes.waiting.retry.retryable=org.springframework.transaction.CannotCreateTransactionException,"
							+ "org.springframework.dao.DataAccessResourceFailureException,"
							+ "org.springframework.dao.TransientDataAccessException")
			.beans((beans) -> register(beans, pool, jpa))
			.start()
			.awaitActive()
			.context();
	}

	private static void register(GenericApplicationContext beans, HikariDataSource pool, boolean jpa) {
		beans.registerBean(HikariDataSource.class, () -> pool);
		if (jpa) {
			beans.registerBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> {
				LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
				factory.setDataSource(pool);
				factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
				factory.setPackagesToScan(ApplicationTransactionTests.class.getPackageName());
				return factory;
			});
		}
		beans.registerBean(PlatformTransactionManager.class,
				() -> jpa ? new JpaTransactionManager() : new JdbcTransactionManager(pool),
				(definition) -> definition.setPrimary(true));
		beans.registerBean(OtherTransactionManager.class);
	}

	@AfterParameterizedClassInvocation
	static void stop() {
		context.close();
	}

	@BeforeEach
	void clear() {
		commit(() -> jdbc.execute("delete from item; delete from gobridge_dead_letter"));
	}

	@ParameterizedTest
	@EnumSource
	void publishIsSentFromEveryPhaseOfACommit(Phase phase) {
		commit(() -> in(phase, this::publish));
		assertSent(1);
	}

	@ParameterizedTest
	@EnumSource
	void publishIsSentIfTheManagerIsNoBean(Phase phase) {
		unmanaged().executeWithoutResult((status) -> in(phase, this::publish));
		assertSent(1);
	}

	@ParameterizedTest
	@EnumSource(names = { "AFTER_COMMIT", "AFTER_COMPLETION" })
	void publishIsSentAfterAReadOnlyTransaction(Phase phase) {
		TransactionTemplate reading = transaction(Propagation.REQUIRED);
		reading.setReadOnly(true);
		reading.executeWithoutResult((status) -> in(phase, this::publish));
		assertSent(1);
	}

	@Test
	void publishIsSentFromATransactionalMethodThatAListenerCalls() {
		commit(() -> in(Phase.AFTER_COMPLETION, () -> commit(this::publish)));
		assertSent(1);
	}

	@Test
	void publishIsSentAfterARollback() {
		rollBack(() -> {
			insert(1);
			in(Phase.AFTER_COMPLETION, this::publish);
		});
		assertSent(1);
		assertThat(rows()).isEmpty();
	}

	@Test
	void listenersNeedNoSecondConnection() {
		CountDownLatch exhausted = new CountDownLatch(context.getBean(HikariDataSource.class).getMaximumPoolSize());
		ExecutorService threads = Executors.newFixedThreadPool(16);
		try {
			for (int i = 0; i < 32; i++) {
				threads.execute(() -> commit(() -> context.publishEvent(new TransactionalRoutes.Event(() -> {
					exhausted.countDown();
					eventually(() -> exhausted.getCount() == 0);
					publish();
				}))));
			}
			assertSent(32);
		}
		finally {
			threads.shutdownNow();
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "BODY", "BEFORE_COMMIT", "BEFORE_COMPLETION" })
	void swallowedSqlErrorFailsPublishAndCommit(Phase phase) {
		Throwable failure = catchThrowable(() -> commit(() -> in(phase, this::publishAndSwallowError)));
		assertRolledBack();
		assertThat(failure).isInstanceOf(MqttPublishException.class);
	}

	@ParameterizedTest
	@EnumSource(names = { "BODY", "BEFORE_COMMIT", "AFTER_COMMIT" })
	void swallowedSqlErrorFailsPublishIfTheManagerIsNoBean(Phase phase) {
		catchThrowable(() -> unmanaged().executeWithoutResult((status) -> in(phase, this::publishAndSwallowError)));
		assertRolledBack();
	}

	@ParameterizedTest
	@EnumSource(names = { "BODY", "BEFORE_COMMIT", "BEFORE_COMPLETION" })
	void refusedPublishPreventsTheCommit(Phase phase) {
		assertThatExceptionOfType(MqttPublishException.class).isThrownBy(() -> commit(() -> {
			insert(1);
			in(phase, this::publishInvalid);
		}));
		assertThat(rows()).isEmpty();
	}

	@Test
	void rollbackToAnSqlSavepointFailsThePublish() {
		commit(() -> {
			insert(1);
			jdbc.execute("savepoint s");
			publish();
			jdbc.execute("rollback to s");
		});
		assertRolledBack();
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void nestedRollbackTakesBackPublishAndRefusal() {
		// Under JPA, use a JDBC transaction manager, because Spring's HibernateJpaDialect
		// does not support savepoints.
		TransactionTemplate nested = this.jpa ? unmanaged() : transaction(Propagation.NESTED);
		nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
		nested.executeWithoutResult((outer) -> {
			insert(1);
			nested.executeWithoutResult((inner) -> {
				publish();
				publishInvalid();
				inner.setRollbackOnly();
			});
		});
		assertRolledBack();
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void serializablePublishersDoNotConflict() {
		TransactionTemplate serializable = transaction(Propagation.REQUIRES_NEW);
		serializable.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
		serializable.executeWithoutResult((outer) -> {
			publish();
			serializable.executeWithoutResult((inner) -> publish());
		});
		assertSent(2);
	}

	@Test
	void anSqlRollbackOfASerializableTransactionFailsThePublish() {
		TransactionTemplate serializable = transaction(Propagation.REQUIRED);
		serializable.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
		serializable.executeWithoutResult((status) -> {
			publish();
			jdbc.execute("rollback");
		});
		assertRolledBack();
	}

	@ParameterizedTest
	@EnumSource(names = { "REQUIRES_NEW", "NOT_SUPPORTED" })
	void publishSurvivesASuspendedTransaction(Propagation propagation) {
		rollBack(() -> {
			insert(1);
			transaction(propagation).executeWithoutResult((status) -> queryAndPublish());
		});
		assertSent(1);
		assertThat(rows()).isEmpty();
	}

	@ParameterizedTest
	@EnumSource(names = { "REQUIRED", "SUPPORTS", "MANDATORY" })
	void publishFollowsAJoinedTransaction(Propagation propagation) {
		rollBack(() -> transaction(propagation).executeWithoutResult((status) -> publish()));
		assertRolledBack();
	}

	@ParameterizedTest
	@EnumSource
	void publishIsSentWithoutADatabaseTransaction(Phase phase) {
		transaction(Propagation.SUPPORTS).executeWithoutResult((status) -> in(phase, this::queryAndPublish));
		other().executeWithoutResult((status) -> in(phase, this::queryAndPublish));
		other().executeWithoutResult((status) -> {
			queryAndPublish();
			status.setRollbackOnly();
		});
		assertSent(3);
	}

	@ParameterizedTest
	@EnumSource
	void publishFollowsTheDatabaseTransactionAroundAnotherOne(Phase phase) {
		rollBack(() -> {
			insert(1);
			other().executeWithoutResult((status) -> in(phase, this::publish));
		});
		assertRolledBack();
		assertThat(rows()).isEmpty();
	}

	@Test
	void publishFollowsTheDatabaseTransactionAroundOneWithoutSynchronization() {
		OtherTransactionManager manager = new OtherTransactionManager();
		manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
		rollBack(() -> new TransactionTemplate(manager).executeWithoutResult((status) -> publish()));
		assertRolledBack();
	}

	@Test
	void deadLetterStoreDoesNotCommitTheCallersWork() {
		rollBack(() -> {
			insert(1);
			deadLetters().count();
			insert(2);
		});
		assertThat(rows()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "declared", "jakarta", "committing" })
	void rolledBackBatchIsHandledAgain(String route) {
		assertBatch(route, (numbers) -> each(numbers, this::insert));
	}

	@Test
	void batchThatSwallowsAnSqlErrorKeepsItsOtherMessages() {
		TransactionalRoutes.batch = (numbers) -> numbers.forEach((number) -> catchThrowable(() -> insert(number)));
		send("declared", 10);
		assertThat(rows()).containsExactly(0, 1, 2, 3, 4, 5, 6, 8, 9);
		assertThat(deadLetters().count()).as("the message whose row is lost").isOne();
	}

	@Test
	void batchThatSwallowsAnSqlErrorPerTransactionLosesNoRow() {
		TransactionalRoutes.batch = (numbers) -> numbers
			.forEach((number) -> commit(() -> catchThrowable(() -> insert(number))));
		send("plain", 10);
		assertThat(rows()).containsOnly(0, 1, 2, 3, 4, 5, 6, 8, 9);
	}

	@Test
	void batchRolledBackByAServiceIsHandledAgain() {
		assertBatch("plain", (numbers) -> commit(() -> each(numbers, this::insert)));
	}

	@Test
	void batchRolledBackAroundInnerCommitsIsHandledAgain() {
		assertBatch("plain", (numbers) -> commit(() -> each(numbers, (number) -> {
			transaction(Propagation.REQUIRES_NEW).executeWithoutResult((status) -> rows());
			insert(number);
		})));
	}

	@Test
	void batchRolledBackByTheSecondCallOfAServiceIsHandledAgain() {
		TransactionalRoutes.batch = (numbers) -> {
			commit(this::rows);
			commit(() -> each(numbers, (number) -> insert(number + 6)));
		};
		send("plain", 10);
		assertThat(rows()).containsExactly(6, 8, 9, 10, 11, 12, 13, 14, 15);
	}

	@Test
	void ignoredPublishThatFailsAfterTheCommitKeepsTheMessage() {
		handle("waiting", (ack) -> {
			insert(1);
			in(Phase.AFTER_COMPLETION, () -> context.getBean(MqttOperations.class).publishDurably("unstorable", "x"));
		});
		assertThat(rows()).containsExactly(1);
		assertThat(deadLetters().list(DeadLetterFilter.ALL, null, 2)).singleElement()
			.satisfies((letter) -> assertThat(letter.exceptionMessage()).contains("was not stored"));
	}

	@Test
	void ignoredPublishWhoseOwnCommitFailsKeepsTheBatch() {
		TransactionalRoutes.batch = (numbers) -> unmanaged()
			.executeWithoutResult((status) -> in(Phase.AFTER_COMMIT, this::publishAndSwallowError));
		send("plain", 10);
		assertRolledBack();
		assertThat(deadLetters().count()).isEqualTo(10);
	}

	@Test
	void ignoredRefusalKeepsABatchWithoutRepeatingIt() {
		TransactionalRoutes.batch = (numbers) -> {
			commit(() -> insert(1));
			context.getBean(MqttOperations.class).publish("out/#", "x", PublishOptions.builder().durable(true).build());
		};
		send("plain", 10);
		assertThat(rows()).containsExactly(1);
		assertThat(deadLetters().count()).isEqualTo(10);
	}

	@Test
	void refusalBehindAStageForSuccessKeepsTheBatch() {
		TransactionalRoutes.batch = (numbers) -> context.getBean(MqttOperations.class)
			.publishDurably("out/#", "x")
			.published()
			.thenAccept((result) -> insert(1));
		send("plain", 10);
		assertThat(deadLetters().count()).isEqualTo(10);
	}

	@Test
	void ignoredRollbackAndInspectedRefusalAreTheHandlersBusiness() {
		MqttOperations mqtt = context.getBean(MqttOperations.class);
		PublishOptions durable = PublishOptions.builder().durable(true).build();
		TransactionalRoutes.batch = (numbers) -> {
			rollBack(this::publish);
			catchThrowable(mqtt.publishDurably("out/#", "x").stored()::join);
			catchThrowable(mqtt.publish("out/#", "x", durable)::get);
			mqtt.publish("out/#", "x", durable).exceptionally((failure) -> null);
			publish();
		};
		send("plain", 10);
		assertThat(deadLetters().count()).isZero();
	}

	@Test
	void batchThatLoopsOverTransactionsLosesNoRow() {
		TransactionalRoutes.batch = (numbers) -> {
			for (Runnable table : List.<Runnable>of(this::rows, () -> each(numbers, (number) -> insert(number + 6)))) {
				commit(table);
			}
		};
		send("plain", 10);
		assertThat(rows()).containsExactly(6, 8, 9, 10, 11, 12, 13, 14, 15);
	}

	@Test
	void batchThatCommitsDespiteTheExceptionIsNotRepeated() {
		assertBatch("committing", (numbers) -> each(numbers, (number) -> {
			Assert.isTrue(number != 7, "invalid");
			insert(number);
		}));
	}

	@ParameterizedTest
	@EnumSource
	void acknowledgmentIsWrittenFromEveryPhaseOfACommit(Phase phase) {
		CompletableFuture<SettlementResult> result = new CompletableFuture<>();
		handle("manual", (ack) -> commit(() -> in(phase, () -> ack.acknowledge().thenAccept(result::complete))));
		assertThat(result).succeedsWithin(PATIENCE).isEqualTo(SettlementResult.WRITTEN);
	}

	@Test
	void acknowledgmentIsRolledBackWithTheTransaction() {
		AtomicInteger number = new AtomicInteger(7);
		handle("manual", (ack) -> commit(() -> {
			other().executeWithoutResult((status) -> ack.acknowledge());
			insert(number.getAndIncrement());
		}));
		assertThat(rows()).containsExactly(8);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void acknowledgmentThatIsAlwaysRolledBackEndsAsADeadLetter(boolean async) {
		Executor executor = async ? new SimpleAsyncTaskExecutor() : Runnable::run;
		AtomicInteger calls = new AtomicInteger();
		handle("manual", (ack) -> {
			calls.incrementAndGet();
			executor.execute(() -> rollBack(ack::acknowledge));
		});
		assertThat(calls).hasValue(4);
		String id = deadLetters().list(DeadLetterFilter.ALL, null, 1).get(0).id();
		assertThat(deadLetters().redrive(id)).succeedsWithin(PATIENCE);
		assertThat(deadLetters().count()).isOne();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void reportedFailuresAndRollbacksUseUpTheSameRetries(boolean async) {
		Executor executor = async ? new SimpleAsyncTaskExecutor() : Runnable::run;
		AtomicInteger calls = new AtomicInteger();
		handle("manual", (ack) -> executor.execute(() -> {
			switch (calls.incrementAndGet()) {
				case 1 -> commit(() -> ack.fail(new IllegalStateException()).join());
				case 2 -> rollBack(() -> ack.fail(new IllegalStateException()).join());
				default -> rollBack(ack::acknowledge);
			}
		}));
		assertThat(calls).hasValue(4);
		assertThat(deadLetters().count()).isOne();
	}

	@Test
	void firstSettlementInATransactionStands() {
		handle("manual", (ack) -> commit(() -> {
			ack.acknowledge();
			ack.reject("too late");
		}));
		assertThat(deadLetters().count()).isZero();
	}

	@Test
	void acknowledgmentCanBeAwaitedInsideTheTransaction() {
		CompletableFuture<String> result = new CompletableFuture<>();
		handle("manual", (ack) -> commit(() -> result.complete(ack.acknowledge().thenApply(Enum::name).join())));
		assertThat(result).succeedsWithin(PATIENCE).isEqualTo("WRITTEN");
	}

	@ParameterizedTest
	@ValueSource(strings = { "join", "allOf", "poll" })
	void awaitedAcknowledgmentIsRolledBackWithTheTransaction(String wait) {
		AtomicInteger number = new AtomicInteger(7);
		List<SettlementResult> results = new CopyOnWriteArrayList<>();
		handle("manual", (ack) -> commit(() -> {
			CompletableFuture<SettlementResult> result = ack.acknowledge();
			if ("allOf".equals(wait)) {
				CompletableFuture.allOf(result).orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
			}
			else if ("poll".equals(wait) && results.isEmpty()) {
				await().atMost(WAIT_SECONDS, TimeUnit.SECONDS).until(result::isDone);
			}
			results.add(result.join());
			insert(number.getAndIncrement());
		}));
		assertThat(rows()).containsExactly(8);
		assertThat(results).containsExactly(SettlementResult.WRITTEN, SettlementResult.WRITTEN);
	}

	@Test
	void acknowledgmentThatNobodyAwaitsReportsTheRollback() {
		Acknowledgment ack = receiveUnsettled(1).get(0);
		long before = settled();
		CompletableFuture<SettlementResult> result = other().execute((status) -> {
			status.setRollbackOnly();
			return ack.acknowledge();
		});
		eventually(() -> settled() == before + 1);
		assertThat(result).isCompletedWithValue(SettlementResult.FAILED);
	}

	@Test
	void rejectionBehindADeferredAcknowledgmentCanBeAwaited() {
		List<Acknowledgment> acks = receiveUnsettled(2);
		long before = settled();
		commit(() -> {
			CompletableFuture<SettlementResult> rejected = acks.get(1).reject("invalid");
			assertThat(CompletableFuture.allOf(acks.get(0).acknowledge(), rejected)).succeedsWithin(WAIT_SECONDS,
					TimeUnit.SECONDS);
		});
		eventually(() -> settled() == before + 2);
		assertThat(deadLetters().count()).isOne();
	}

	@Test
	void messagesAcknowledgedTogetherAreHandledAgainAfterASwallowedSqlError() {
		List<Acknowledgment> acks = receiveUnsettled(2);
		long before = settled();
		commit(() -> {
			insert(1);
			catchThrowable(() -> insert(7));
			acks.forEach(Acknowledgment::acknowledge);
		});
		eventually(() -> settled() == before + 2);
		assertThat(rows()).containsExactly(2, 2);
	}

	@Test
	void waitingRouteSurvivesAConnectionLostMidStatement() {
		AtomicInteger calls = new AtomicInteger();
		handle("waiting", (ack) -> {
			insert(calls.incrementAndGet());
			if (calls.get() == 1) {
				// End the handler's connection with the same error as a database
				// shutdown.
				jdbc.execute("select pg_terminate_backend(pg_backend_pid())");
			}
		});
		assertThat(rows()).containsExactly(2);
		handle("waiting", (ack) -> insert(7));
		assertThat(deadLetters().count()).isOne();
	}

	@Test
	void waitingRouteSurvivesACrashOfTheDatabase() {
		AtomicInteger calls = new AtomicInteger();
		handle("waiting", (ack) -> {
			if (calls.incrementAndGet() == 1) {
				database.stop();
				database.startAgain();
				context.getBean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();
			}
			insert(1);
		});
		assertThat(rows()).containsExactly(1);
	}

	private void handle(String route, Consumer<Acknowledgment> handler) {
		TransactionalRoutes.single = handler;
		send(route, 1);
	}

	/**
	 * Publishes messages that the handler does not settle, and returns their
	 * acknowledgments. If a message is handled again, the handler inserts a row with the
	 * value 2 and acknowledges.
	 */
	private List<Acknowledgment> receiveUnsettled(int count) {
		List<Acknowledgment> acks = new CopyOnWriteArrayList<>();
		TransactionalRoutes.single = acks::add;
		for (int i = 0; i < count; i++) {
			peer.publish("manual", 1, Integer.toString(i));
		}
		eventually(() -> acks.size() == count);
		TransactionalRoutes.single = (ack) -> {
			commit(() -> insert(2));
			ack.acknowledge();
		};
		return acks;
	}

	private void assertBatch(String route, Consumer<List<Integer>> handler) {
		TransactionalRoutes.batch = handler;
		send(route, 10);
		assertThat(rows()).containsExactly(0, 1, 2, 3, 4, 5, 6, 8, 9);
		assertThat(deadLetters().count()).isOne();
	}

	private void send(String route, int count) {
		long before = settled();
		for (int i = 0; i < count; i++) {
			peer.publish(route, 1, Integer.toString(i));
		}
		eventually(() -> settled() == before + count);
	}

	private long settled() {
		return context.getBean(MqttRouteRegistry.class)
			.routes()
			.stream()
			.mapToLong((route) -> route.handled() + route.deadLettered())
			.sum();
	}

	private void each(List<Integer> numbers, Consumer<Integer> action) {
		for (int i = 0; i < numbers.size(); i++) {
			try {
				action.accept(numbers.get(i));
			}
			catch (RuntimeException ex) {
				throw new MqttBatchException(i, ex);
			}
		}
	}

	private void publish() {
		this.publishes.add(context.getBean(MqttOperations.class).publishDurably(this.topic, "x"));
	}

	private void publishInvalid() {
		context.getBean(MqttOperations.class).publishDurably("out/#", "x");
	}

	private void queryAndPublish() {
		rows();
		publish();
	}

	private void publishAndSwallowError() {
		publish();
		catchThrowable(() -> insert(7));
	}

	private void assertSent(int count) {
		eventually(() -> this.publishes.size() == count);
		for (DurablePublish publish : this.publishes) {
			assertThat(publish.stored()).succeedsWithin(PATIENCE);
			assertThat(publish.published()).succeedsWithin(PATIENCE);
		}
		eventually(() -> received(this.topic) == count);
	}

	private void assertRolledBack() {
		DurablePublish publish = this.publishes.get(0);
		for (CompletableFuture<?> future : List.of(publish.stored(), publish.published())) {
			assertThat(future).failsWithin(PATIENCE)
				.withThrowableThat()
				.havingCause()
				.hasFieldOrPropertyWithValue("kind", MqttPublishException.Kind.ROLLED_BACK);
		}
		context.getBean(MqttOperations.class).publishDurably(this.topic + "/next", "x");
		eventually(() -> received(this.topic + "/next") == 1);
		assertThat(received(this.topic)).isZero();
	}

	private long received(String name) {
		return peer.messages().stream().filter((message) -> message.topic().equals(name)).count();
	}

	private void insert(int number) {
		jdbc.update("insert into item values (?)", number);
	}

	private List<Integer> rows() {
		return jdbc.queryForList("select n from item order by n", Integer.class);
	}

	private MqttDeadLetters deadLetters() {
		return context.getBean(MqttDeadLetters.class);
	}

	private void commit(Runnable work) {
		transaction(Propagation.REQUIRED).executeWithoutResult((status) -> work.run());
	}

	private void rollBack(Runnable work) {
		transaction(Propagation.REQUIRED).executeWithoutResult((status) -> {
			work.run();
			status.setRollbackOnly();
		});
	}

	private TransactionTemplate transaction(Propagation propagation) {
		TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
		template.setPropagationBehavior(propagation.value());
		return template;
	}

	private TransactionTemplate other() {
		return new TransactionTemplate(context.getBean(OtherTransactionManager.class));
	}

	private TransactionTemplate unmanaged() {
		return new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()));
	}

	private static void eventually(Callable<Boolean> condition) {
		await().atMost(PATIENCE)
			.pollInterval(Duration.ofMillis(5))
			.pollInSameThread()
			.dontCatchUncaughtExceptions()
			.until(condition);
	}

	private static void in(Phase phase, Runnable action) {
		Consumer<Phase> reached = (current) -> {
			if (current == phase) {
				action.run();
			}
		};
		reached.accept(Phase.BODY);
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				reached.accept(Phase.BEFORE_COMMIT);
			}

			@Override
			public void beforeCompletion() {
				reached.accept(Phase.BEFORE_COMPLETION);
			}

			@Override
			public void afterCommit() {
				reached.accept(Phase.AFTER_COMMIT);
			}

			@Override
			public void afterCompletion(int status) {
				reached.accept(Phase.AFTER_COMPLETION);
			}

		});
	}

	enum Phase {

		BODY, BEFORE_COMMIT, BEFORE_COMPLETION, AFTER_COMMIT, AFTER_COMPLETION

	}

}
