package io.gobridge.mqtt.transaction;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transaction.CaughtErrorApplication.Reading;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests that no row is lost or doubled when a handler catches an SQL error after which
 * the database has undone the whole transaction.
 */
@EnabledIfMosquitto
@Tag("slow")
class CaughtErrorTests {

	private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5);

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	@AutoClose
	private CaughtErrorApplication application;

	private DataSource database;

	private JdbcTemplate jdbc;

	@TempDir
	Path folder;

	private void start(DatabaseKind kind, String preset, boolean jpa) {
		this.database = kind.createEmpty();
		start(UnaryOperator.identity(), preset, jpa);
	}

	private void start(UnaryOperator<DataSource> proxy, String preset, boolean jpa) {
		this.application = new CaughtErrorApplication(BROKER, this.database, proxy, jpa, "preset=" + preset,
				"publish.outbox.store=jdbc", "store.path=" + this.folder);
		this.jdbc = this.application.jdbc;
	}

	@ParameterizedTest
	@CsvSource({ "resilient, false", "resilient, true", "replicated, false", "replicated, true" })
	void aCaughtDuplicateKeyAfterAWriteOnPostgreSqlMakesADeadLetter(String preset, boolean jpa) {
		start(DatabaseKind.POSTGRESQL, preset, jpa);
		forEachStyle(jpa, (style) -> {
			assertThat(this.application.deliver(style.route(), List.of(1, 2, 2, 3, 1, 4, 5),
					style.script((number, sql) -> insertPaymentUnlessPresent(number))))
				.as(style.name())
				.isEqualTo(ALL);
			assertUndone(2);
			if (style.shares()) {
				assertThat(sharingIsActive(style.route())).as(style.name()).isTrue();
			}
			else {
				assertThat(this.application.calls).as(style.name()).containsExactly(1, 2, 2, 3, 1, 4, 5);
			}
		});
	}

	@Test
	void copiesOfPaymentsAreNotCredited() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		this.jdbc.execute("create table account as select 0 as balance");
		this.application.deliver("single", withCopies(100, 5), (number) -> {
			this.jdbc.update("update account set balance = balance + 10");
			insertPaymentUnlessPresent(number);
		});
		assertThat(this.jdbc.queryForObject("select balance from account", Integer.class)).isEqualTo(1000);
		assertUndone(20);
	}

	@ParameterizedTest
	@ValueSource(strings = { "batchUpdate", "one statement", "a loop" })
	void aBatchThatCatchesADuplicateKeyIsHandledInParts(String way) {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		Consumer<List<Integer>> store = (numbers) -> catchThrowableOfType(DuplicateKeyException.class, () -> {
			switch (way) {
				case "batchUpdate" -> this.jdbc.batchUpdate("insert into payment values (?)",
						numbers.stream().map((number) -> new Object[] { number }).toList());
				case "one statement" -> this.jdbc
					.update("insert into payment values (?)" + ", (?)".repeat(numbers.size() - 1), numbers.toArray());
				default -> numbers.forEach((number) -> this.jdbc.update("insert into payment values (?)", number));
			}
		});
		Map<String, Consumer<List<Integer>>> routes = new LinkedHashMap<>(Map.of("batch", store));
		if (!way.equals("a loop")) {
			routes.put(this.application.batchRoute((route) -> route),
					(numbers) -> this.application.inService(() -> store.accept(numbers)));
		}
		routes.forEach((route, script) -> {
			this.application.batchScript = script;
			this.application.deliver(route, withCopies(1000, 100), null);
			assertThat(count("payment")).isEqualTo(1000);
			assertThat(this.application.deadLetters()).isZero();
		});
	}

	@Test
	void aCaughtErrorDoesNotHarmALaterLargeTransaction() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		assertThat(this.application.deliver("single", 2, (number) -> {
			if (number == 1) {
				catchDuplicate(this.jdbc::update);
			}
			else {
				IntStream.range(0, 20_000).forEach(this::insert);
			}
		})).hasSize(20_000);
		assertThat(this.application.deadLetters()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anInsertUnlessPresentRepeatsNoCall(boolean jpa) {
		start(DatabaseKind.POSTGRESQL, "resilient", jpa);
		IntConsumer script = (number) -> {
			insert(number);
			this.application.inService(() -> {
				count("device");
				catchDuplicate(this.jdbc::update);
			});
		};
		this.application.batchScript = (numbers) -> numbers.forEach(script::accept);
		for (String route : List.of(this.application.route((builder) -> builder.concurrency(8)),
				this.application.batchRoute((builder) -> builder))) {
			assertThat(this.application.deliver(route, 200, script)).hasSize(200).doesNotHaveDuplicates();
			assertThat(this.application.deadLetters()).isZero();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anIdempotencyKeyIsHandledOnceAndKeepsItsDeduplicationKey(boolean jpa) {
		start(DatabaseKind.POSTGRESQL, "resilient", jpa);
		List<Integer> announced = new CopyOnWriteArrayList<>();
		IntConsumer script = (number) -> {
			afterCommit(() -> announced.add(number));
			catchDuplicate(this.jdbc::update);
		};
		this.application.deliver("single", 5, script);
		assertThat(this.application.calls).isEqualTo(ALL);
		this.application.deliver(this.application.route((route) -> route.transactionSize(100)), 1, script);
		assertThat(this.application.calls).containsExactly(1);
		announced.clear();

		this.application.deliver(this.application.route((route) -> route.deduplicateBy("payload")),
				List.of(1, 2, 3, 4, 5, 1, 2), script);
		assertThat(this.application.calls).isEqualTo(ALL);
		assertThat(announced).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void everyOtherWriteBesideADuplicateKeyMakesADeadLetter() {
		start(DatabaseKind.POSTGRESQL, "replicated", true);
		this.jdbc.execute(
				"create function store() returns int language sql as 'insert into reading values (1) returning id'");
		Runnable duplicate = () -> catchDuplicate(this.jdbc::update);
		List<List<Runnable>> handlers = List.of(List.of(duplicate, () -> insert(1)),
				List.of(duplicate, () -> catchException(() -> insert(1))), List.of(duplicate, () -> count("device")),
				List.of(() -> this.application.entities().persist(new Reading(1)), duplicate),
				List.of(() -> this.jdbc.queryForObject("select store()", Integer.class), duplicate),
				List.of(this::copy, duplicate),
				List.of(() -> this.application.mqtt().publishDurably("stored", "1"), duplicate),
				List.of(() -> catchException(() -> this.jdbc.update("insert into device values (null)"))));
		for (String route : List.of("single", this.application.route((builder) -> builder.deduplicateBy("payload")))) {
			assertThat(this.application.deliver(route, handlers.size(),
					(number) -> handlers.get(number - 1).forEach(Runnable::run)))
				.isEmpty();
			assertThat(this.application.calls).hasSameSizeAs(handlers);
			assertUndone(handlers.size());
		}
	}

	private void copy() {
		this.jdbc.execute((Connection connection) -> {
			try {
				return connection.unwrap(PGConnection.class)
					.getCopyAPI()
					.copyIn("copy reading from stdin", new StringReader("1\n"));
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		});
	}

	@Test
	void aCaughtErrorInATransactionThatOnlyReadsLosesNothing() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		assertThat(this.application.deliver(this.application.route((route) -> route), 5, (number) -> {
			this.application.inService(() -> catchException(() -> count("missing")));
			insert(number);
		})).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void aCaughtFailureOfJpasLastFlushTakesItsPublishBack() {
		start(DatabaseKind.POSTGRESQL, "replicated", true);
		this.jdbc.execute("alter table reading add check (id > 0)");
		assertThat(this.application.deliver(this.application.route((route) -> route), 5, (number) -> {
			assertThatExceptionOfType(DataIntegrityViolationException.class)
				.isThrownBy(() -> this.application.inService(() -> {
					this.application.entities().persist(new Reading(-number));
					this.application.mqtt().publishDurably("stored", "1");
				}));
			insert(number);
		})).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void aHandlerMayCatchAFlushThatFailsAfterACaughtError() {
		start(DatabaseKind.POSTGRESQL, "resilient", true);
		assertThat(this.application.deliver(this.application.route((route) -> route), 5, (number) -> {
			assertThat(catchException(() -> this.application.inService(() -> {
				this.application.entities().persist(new Reading(-number));
				catchException(() -> this.jdbc.update("insert into device values (null)"));
			}))).isNotNull();
			insert(number);
		})).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void aNestedTransactionAfterACaughtErrorIsNoOutage() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		TransactionTemplate nested = this.application.transaction();
		nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
		this.application.deliver("single", 5, (number) -> {
			catchDuplicate(this.jdbc::update);
			nested.executeWithoutResult((status) -> insert(number));
		});
		assertUndone(5);
	}

	@Test
	void aPublishInAnUndoneTransactionRollsBackWithIt() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		assertThat(this.application.deliver(this.application.route((route) -> route), 5, (number) -> {
			this.application.transaction().executeWithoutResult((status) -> {
				catchDuplicate(this.jdbc::update);
				this.application.mqtt().publishDurably("stored", "1");
				status.setRollbackOnly();
			});
			insert(number);
		})).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void aCaughtConflictOnPostgreSqlIsRetried() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		Set<Integer> victims = new HashSet<>(List.of(2, 4));
		assertThat(this.application.deliver("single", 5, (number) -> {
			insert(number);
			if (victims.remove(number)) {
				catchException(() -> this.jdbc.execute("do $$ begin raise deadlock_detected; end $$"));
			}
			if (number == 4) {
				count("device");
			}
		})).isEqualTo(ALL);
		assertThat(this.application.deadLetters()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void autosaveInTheUrlLetsAHandlerContinue(boolean jpa) throws SQLException {
		this.database = DatabaseKind.POSTGRESQL.createEmpty();
		PGSimpleDataSource driver = this.database.unwrap(PGSimpleDataSource.class);
		String url = driver.getUrl();
		driver.setUrl(url + (url.contains("?") ? "&" : "?") + "autosave=always&cleanupSavepoints=true");
		start(UnaryOperator.identity(), "resilient", jpa);
		forEachStyle(jpa, (style) -> {
			assertThat(this.application.deliver(style.route(), 5, style.script((number, sql) -> catchDuplicate(sql))))
				.as(style.name())
				.isEqualTo(ALL);
			assertThat(this.application.calls).as(style.name()).isEqualTo(ALL);
		});
		assertThat(this.application.deliver(this.application.route((route) -> route.deduplicateBy("payload")), 1,
				(number) -> {
					catchDuplicate(this.jdbc::update);
					IntStream.range(0, 20_000).forEach(this::insert);
				}))
			.hasSize(20_000);
		assertThat(this.application.deadLetters()).isZero();
	}

	@Test
	void aDeadlockThatIsCaughtWithinHibernatesOwnConnectionLosesNoRow() {
		start(DatabaseKind.MARIADB, "resilient", true);
		Set<Integer> victims = new HashSet<>(List.of(2));
		assertThat(this.application.deliver("single", 5, (number) -> {
			persist(number);
			if (victims.remove(number)) {
				this.application.entities()
					.runWithConnection((Connection connection) -> catchDeadlock(
							new JdbcTemplate(new SingleConnectionDataSource(connection, true))::update));
			}
		})).isEqualTo(ALL);
	}

	@ParameterizedTest
	@CsvSource({ "resilient, false", "resilient, true", "replicated, false", "replicated, true" })
	void aCaughtDeadlockOnMariaDbLosesNoRow(String preset, boolean jpa) {
		start(DatabaseKind.MARIADB, preset, jpa);
		forEachStyle(jpa, (style) -> {
			Set<Integer> victims = ConcurrentHashMap.newKeySet();
			victims.addAll(List.of(1, 4));
			assertThat(this.application.deliver(style.route(), 5, style.script((number, sql) -> {
				if (victims.remove(number)) {
					catchDeadlock(sql);
				}
			}))).as(style.name()).isEqualTo(ALL);
		});
		assertThat(this.application.deadLetters()).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, false", "POSTGRESQL, true", "MARIADB, true" })
	void aLazyConnectionIsGuardedToo(DatabaseKind kind, boolean jpa) {
		this.database = kind.createEmpty();
		start(LazyConnectionDataSourceProxy::new, "resilient", jpa);
		IntConsumer write = jpa ? this::persist : this::insert;
		for (String route : List.of("single", "shared")) {
			Set<Integer> victims = new HashSet<>(List.of(2));
			assertThat(this.application.deliver(route, 5, (number) -> {
				write.accept(number);
				if (victims.remove(number)) {
					if (kind == DatabaseKind.MARIADB) {
						catchDeadlock(this.jdbc::update);
					}
					else {
						catchException(() -> this.jdbc.execute("do $$ begin raise deadlock_detected; end $$"));
					}
				}
			})).as(route).isEqualTo(ALL);
		}
		await().until(() -> this.application.pool.getHikariPoolMXBean().getActiveConnections() == 0);
	}

	@Test
	void noHandlerCanHideARefusedCommit() {
		start(DatabaseKind.POSTGRESQL, "resilient", false);
		List<Integer> announced = new CopyOnWriteArrayList<>();
		assertThat(this.application.deliver(this.application.route((route) -> route), 5,
				(number) -> catchException(() -> this.application.inService(() -> {
					insert(number);
					afterCommit(() -> announced.add(number));
					catchDuplicate(this.jdbc::update);
				}))))
			.as("the handler also catches the refused commit")
			.isEmpty();
		assertThat(announced).isEmpty();
		assertUndone(5);

		TransactionTemplate separate = this.application.transaction();
		separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		assertThat(
				this.application.deliver(this.application.route((route) -> route.transactionSize(100)), 5, (number) -> {
					insert(number);
					catchException(() -> this.application.inService(() -> separate.executeWithoutResult((status) -> {
						insert(10 + number);
						catchDuplicate(this.jdbc::update);
					})));
				}))
			.as("an inner transaction")
			.isEmpty();
		assertUndone(5);

		String manual = this.application
			.route((route) -> route.ackMode(AckMode.MANUAL).asyncHandler((delivery, acknowledgment) -> {
				this.application.inService(() -> {
					insert(Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8)));
					acknowledgment.acknowledge();
					catchDuplicate(this.jdbc::update);
				});
				return null;
			}));
		assertThat(this.application.deliver(manual, 5, null)).as("with manual acknowledgements").isEmpty();
		assertUndone(5);
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL", "MARIADB" })
	void aRollbackStaysTheChoiceOfTheApplicationAndOfJpa(DatabaseKind kind) {
		start(kind, "resilient", true);
		String route = this.application.route((builder) -> builder.retry(MqttRetry.DEFAULT.withMaxRetries(0)));
		assertThat(this.application.deliver(route, 5,
				(number) -> this.application.transaction().executeWithoutResult((status) -> {
					insert(number);
					if (number == 2) {
						catchDuplicate(this.jdbc::update);
						status.setRollbackOnly();
					}
					if (number == 4) {
						this.jdbc.execute("rollback");
					}
				})))
			.containsExactly(1, 3, 5);
		assertThat(this.application.deadLetters()).isZero();

		assertThat(this.application.deliver(route, 1, (number) -> this.application.inService(() -> {
			insert(number);
			catchException(
					this.application.entities().createNativeQuery("insert into device values (1)")::executeUpdate);
		}))).isEmpty();
		assertThat(this.application.calls).containsExactly(1);
		assertThat(this.application.deadLetters()).isOne();
	}

	/**
	 * Visits each way to begin the transaction and to send statements, with and without
	 * shared transactions.
	 */
	private void forEachStyle(boolean jpa, Consumer<Style> test) {
		JdbcClient client = JdbcClient.create(this.jdbc);
		Consumer<String> fluent = (sql) -> client.sql(sql).update();
		IntConsumer write = jpa ? this::persist : this::insert;
		Map<String, UnaryOperator<Runnable>> beginners = new LinkedHashMap<>();
		beginners.put("a service", (work) -> () -> this.application.inService(work));
		beginners.put("a template",
				(work) -> () -> this.application.transaction().executeWithoutResult((status) -> work.run()));
		for (boolean shares : List.of(false, true)) {
			String name = shares ? "shared" : "single";
			test.accept(new Style(name, name, shares, (work) -> work, write, this.jdbc::update));
			beginners.forEach((beginner,
					begin) -> test.accept(new Style(name + " in " + beginner,
							this.application.route((route) -> shares ? route.transactionSize(100) : route), shares,
							begin, write, fluent)));
		}
	}

	private boolean sharingIsActive(String route) {
		return this.application.registry().find(route).transactionalHandler().sharing().isActive();
	}

	private void insert(int number) {
		this.jdbc.update("insert into reading values (?)", number);
	}

	private void persist(int number) {
		this.application.entities().persist(new Reading(number));
		this.application.entities().flush();
	}

	private static void afterCommit(Runnable callback) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				callback.run();
			}

		});
	}

	private static void catchDuplicate(Consumer<String> sql) {
		assertThatExceptionOfType(DuplicateKeyException.class)
			.isThrownBy(() -> sql.accept("insert into device values (1)"));
	}

	/**
	 * InnoDB rolls back the transaction that has written less, which is the handler's.
	 */
	private void catchDeadlock(Consumer<String> sql) {
		try (Connection connection = this.database.getConnection()) {
			connection.setAutoCommit(false);
			JdbcTemplate rival = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
			rival.update("insert into reading values (0)" + ", (0)".repeat(100));
			rival.update("delete from device where id = 2");
			sql.accept("delete from device where id = 1");
			CompletableFuture<?> waiting = CompletableFuture
				.runAsync(() -> rival.update("delete from device where id = 1"));
			assertThatExceptionOfType(PessimisticLockingFailureException.class)
				.isThrownBy(() -> sql.accept("delete from device where id = 2"));
			waiting.join();
			connection.rollback();
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private void assertUndone(int count) {
		assertThat(this.application.takeDeadLetters()).hasSize(count).allSatisfy((letter) -> {
			assertThat(letter.attempts()).isOne();
			assertThat(letter.exceptionMessage()).contains("ON CONFLICT", "nested transaction", "autosave=always");
			assertThat(letter.id()).as("everybody may read the remedies").contains("v");
		});
	}

	/** The numbers from 1, with a copy directly after every n-th. */
	private static List<Integer> withCopies(int count, int every) {
		return IntStream.rangeClosed(1, count)
			.boxed()
			.flatMap((number) -> Collections.nCopies((number % every == 0) ? 2 : 1, number).stream())
			.toList();
	}

	private void insertPaymentUnlessPresent(int number) {
		catchThrowableOfType(DuplicateKeyException.class,
				() -> this.jdbc.update("insert into payment values (?)", number));
	}

	private int count(String table) {
		return this.jdbc.queryForObject("select count(*) from " + table, Integer.class);
	}

	private interface Mishap {

		void happen(int number, Consumer<String> sql);

	}

	private record Style(String name, String route, boolean shares, UnaryOperator<Runnable> begin, IntConsumer write,
			Consumer<String> sql) {

		IntConsumer script(Mishap mishap) {
			return (number) -> this.begin.apply(() -> {
				this.write.accept(number);
				mishap.happen(number, this.sql);
			}).run();
		}

	}

}
