package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.OutboxStorage;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.Tenants;
import io.gobridge.mqtt.store.TestDatabase;
import io.gobridge.mqtt.store.WriteBlock;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.TransactionTracker;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbXid;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.xa.PGXADataSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * Tests that durable publishes reach the senders' table wherever the publisher's
 * connection leads, and that they join each transaction that reaches this table.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class TenantOutboxTests {

	private static final String WARNING = "a failed commit may still publish";

	private final Deque<AutoCloseable> resources = new ArrayDeque<>();

	private final Map<String, CompletableFuture<Void>> stored = new HashMap<>();

	private DataSource main;

	private DataSource source;

	private JdbcTemplate sql;

	private TransactionTemplate transaction;

	private JdbcStores stores;

	private Outbox outbox;

	@AfterEach
	void close() throws Exception {
		Tenants.selectNone();
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@ParameterizedTest
	@CsvSource({ "H2, true", "H2, false", "POSTGRESQL, true", "POSTGRESQL, false", "MARIADB, true", "MARIADB, false" })
	void aTenantsDatabasePublishesWhatItCommits(DatabaseKind kind, boolean withTables, CapturedOutput output)
			throws SQLException {
		startWithTenant(kind, withTables);
		this.transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
		this.transaction.executeWithoutResult((status) -> {
			insert(1);
			publish("before");
			Object savepoint = status.createSavepoint();
			publish("undone");
			status.rollbackToSavepoint(savepoint);
			publish("größer");
			insert(2);
			afterCommit(() -> publish("listener"));
			assertThat(waiting()).isEmpty();
			assertThat(this.stored.get("before")).isNotDone();
		});
		rollBack(() -> publish("rolled back"));
		publish("alone");
		assertStored("before", "größer", "listener", "alone");
		assertThat(count("item")).isEqualTo(2);
		if (withTables) {
			assertThat(count("GOBRIDGE_OUTBOX")).isZero();
		}
		assertThat(output.getAll()).containsOnlyOnce(WARNING);
		Tenants.selectNone();
		assertThat(count("GOBRIDGE_OUTBOX")).as("no marker is left").isEqualTo(4);
		assertJoins("GOBRIDGE_OUTBOX");
	}

	@Test
	void aCloneOfTheRunningDatabaseIsNotTakenForIt() {
		JdbcTemplate admin = new JdbcTemplate(DatabaseKind.POSTGRESQL.createEmpty());
		PostgreSql template = closing(PostgreSql.shared());
		this.main = template.dataSource();
		TestDatabase.create(this.main, "postgresql");
		PGSimpleDataSource clone = (PGSimpleDataSource) template.dataSource();
		String name = clone.getDatabaseName();
		clone.setDatabaseName(name + "_clone");
		start(Tenants.router(this.main, clone));
		this.outbox.hold().join();
		publish("cloned");
		admin.execute("CREATE DATABASE " + name + "_clone TEMPLATE " + name);
		Tenants.selectNorth();
		commit(() -> publish("north"));
		assertStored("cloned", "north");
		assertThat(count("GOBRIDGE_OUTBOX")).isOne();
	}

	@Test
	@EnabledIfPostgreSql
	void aPhysicalCopyOfTheServerIsNotTakenForIt() {
		this.main = closing(PostgreSql.start()).dataSource();
		TestDatabase.create(this.main, "postgresql");
		PostgreSql copy = closing(PostgreSql.startStandby(((PGSimpleDataSource) this.main).getPortNumbers()[0]));
		start(Tenants.router(this.main, copy.dataSource()));
		Tenants.selectNorth();
		assertThatRuntimeException().isThrownBy(() -> commit(() -> publish("standby")))
			.withMessageContaining("read-only");
		copy.promote();
		commit(() -> publish("north"));
		assertStored("north");
	}

	@Test
	void aDatabaseOfTheSameNameOnAnotherMariaDbServerIsNotTakenForIt() throws SQLException {
		this.main = DatabaseKind.MARIADB.create();
		String name = Tenants.schemaOf(this.main);
		HikariDataSource north = poolOfOne(closing(MariaDb.startWith()).dataSource());
		new JdbcTemplate(north.getDataSource()).execute("CREATE DATABASE IF NOT EXISTS " + name);
		north.setCatalog(name);
		TestDatabase.create(north, MariaDb.platform());
		start(Tenants.router(this.main, north));
		Tenants.selectNorth();
		commit(() -> publish("north"));
		assertStored("north");
	}

	@ParameterizedTest
	@EnumSource
	void aTenantsSchemaJoinsItsTransactionWithAPoolOfOne(DatabaseKind kind, CapturedOutput output) throws SQLException {
		this.main = kind.create();
		String home = Tenants.schemaOf(this.main);
		String north = createSchema(kind);
		start(poolOfOne(this.main));
		publish("default");
		manageWith(Tenants.inSchema(this.source, north));
		assertJoins(home + ".GOBRIDGE_OUTBOX");
		commit(() -> {
			publish("größer");
			afterCommit(() -> publish("listener"));
		});
		assertStored("default", "größer", "listener");
		assertThat(output.getAll()).doesNotContain(WARNING);
	}

	@ParameterizedTest
	@EnumSource
	void aTransactionMayChangeItsSchemaBetweenPublishes(DatabaseKind kind) throws SQLException {
		this.main = kind.create();
		String north = createSchema(kind);
		start(this.main);
		commit(() -> {
			publish("default");
			this.sql.execute((Connection connection) -> Tenants.use(connection, north));
			publish("north");
		});
		assertStored("default", "north");
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aViewOfTheSendersTableJoinsATransactionWithAnOlderSnapshot(DatabaseKind kind) throws SQLException {
		this.main = kind.create();
		DataSource north = kind.createEmpty();
		new JdbcTemplate(north).execute(
				"CREATE VIEW GOBRIDGE_OUTBOX AS SELECT * FROM " + Tenants.schemaOf(this.main) + ".GOBRIDGE_OUTBOX");
		start(Tenants.router(this.main, confined(kind, north)));
		Tenants.selectNorth();
		assertJoins("GOBRIDGE_OUTBOX");
		commit(() -> publish("north"));
		assertStored("north");
	}

	@ParameterizedTest
	@EnumSource
	void theFirstPublishOfASingleDatabaseJoinsWithAPoolOfOne(DatabaseKind kind) {
		this.main = kind.create();
		start(poolOfOne(this.main));
		assertJoins("GOBRIDGE_OUTBOX");
		commit(() -> afterCommit(() -> assertThat(this.stores.deadLetters().count()).isZero()));
	}

	@Test
	@EnabledIfPostgreSql
	void aPublishJoinsAfterARestartOfTheServerWithAPoolOfOne() {
		PostgreSql server = closing(PostgreSql.start());
		this.main = server.dataSource();
		TestDatabase.create(this.main, "postgresql");
		start(poolOfOne(this.main));
		publish("before");
		this.outbox.size().join();
		server.stop();
		server.startAgain();
		await().ignoreExceptions().until(() -> count("GOBRIDGE_OUTBOX") == 1);
		assertJoins("GOBRIDGE_OUTBOX");
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aPublishJoinsBehindDruidsFirewall(DatabaseKind kind) throws SQLException {
		this.main = kind.create();
		DruidDataSource pool = closing(new DruidDataSource());
		try (Connection connection = this.main.getConnection()) {
			pool.setUrl(connection.getMetaData().getURL());
			// MySQL appends the host to the name.
			pool.setUsername(connection.getMetaData().getUserName().split("@")[0]);
		}
		pool.setFilters("wall");
		start(pool);
		assertJoins("GOBRIDGE_OUTBOX");
		commit(() -> publish("committed"));
		assertStored("committed");
	}

	@Test
	void aTenantsSchemaJoinsAfterItsFirstPublishHasTimedOut() throws SQLException {
		this.main = DatabaseKind.POSTGRESQL.create();
		start(Tenants.router(this.main, DatabaseKind.POSTGRESQL.createEmpty()));
		Tenants.selectNorth();
		WriteBlock block = WriteBlock.byLock(this.main, "LOCK TABLE GOBRIDGE_OUTBOX");
		try (block) {
			assertThatRuntimeException().isThrownBy(() -> rollBack(() -> {
				this.sql.execute("SET LOCAL statement_timeout = 500");
				publish("blocked");
			}));
		}
		assertJoins(Tenants.schemaOf(this.main) + ".GOBRIDGE_OUTBOX");
	}

	@Test
	void aRollbackOnlyTransactionOfATenantPublishesNothing() throws SQLException {
		startWithTenant(DatabaseKind.H2, true);
		manageWith(Tenants.jpa(this.source, Map.of()));
		assertThatRuntimeException().isThrownBy(() -> commit(() -> rollBack(() -> publish("inner"))));
		assertStored();
	}

	@Test
	void theFirstPublishThroughALazyRouterJoinsWithAPoolOfOne() {
		this.main = DatabaseKind.H2.create();
		start(new LazyConnectionDataSourceProxy(Tenants.router(poolOfOne(this.main), DatabaseKind.H2.create())));
		assertJoins("GOBRIDGE_OUTBOX");
	}

	@Test
	void theTableIsFoundInAnXaTransactionAndOnceATenantGetsThePrivileges() throws Exception {
		this.main = DatabaseKind.POSTGRESQL.create();
		String home = Tenants.schemaOf(this.main);
		PGSimpleDataSource north = (PGSimpleDataSource) confined(DatabaseKind.POSTGRESQL,
				DatabaseKind.POSTGRESQL.create());
		PGXADataSource global = new PGXADataSource();
		global.setUrl(north.getUrl());
		XAConnection branch = global.getXAConnection(north.getUser(), null);
		this.resources.push(branch::close);
		Connection connection = branch.getConnection();
		branch.getXAResource().start(new MariaDbXid(1, new byte[1], new byte[1]), XAResource.TMNOFLAGS);
		SteppedClock clock = new SteppedClock();
		OutboxTable table = new OutboxTable(new JdbcStore(this.main, Runnable::run).home(), clock);
		JdbcText name = JdbcText.of(OutboxTable.NAME, "OUTBOX", "app");
		assertThat(table.nameOn(connection, name)).isNull();
		new JdbcTemplate(this.main)
			.execute("GRANT USAGE ON SCHEMA " + home + " TO PUBLIC; GRANT SELECT, INSERT ON GOBRIDGE_OUTBOX TO PUBLIC");
		assertThat(table.nameOn(connection, name)).isNull();
		clock.advance(Duration.ofMinutes(1));
		assertThat(table.nameOn(connection, name)).contains(home);
	}

	@ParameterizedTest
	@EnumSource
	void aFailureToStoreVetoesTheTenantsCommit(DatabaseKind kind) throws SQLException {
		startWithTenant(kind, true);
		assertThatExceptionOfType(MqttPublishException.class).isThrownBy(() -> commit(() -> {
			insert(1);
			publish("storable");
			publish("unstorable");
		})).matches((failure) -> failure.getKind() == MqttPublishException.Kind.NOT_STORED);
		assertStored();
		assertThat(count("item")).isZero();
	}

	@Test
	void anExhaustedDefaultPoolVetoesTheCommitAsAnOutageAndNothingIsStoredLater() throws SQLException {
		this.main = DatabaseKind.H2.create();
		HikariDataSource pool = poolOfOne(this.main);
		start(Tenants.router(pool, DatabaseKind.H2.create()));
		Tenants.selectNorth();
		publish("first");
		Connection held = pool.getConnection();
		assertThatExceptionOfType(MqttPublishException.class).isThrownBy(() -> commit(() -> publish("late")))
			.matches(DatabaseFailures::isOutage);
		held.close();
		this.stores.close();
		assertStored("first");
	}

	@Test
	void aSwallowedErrorThatAbortsTheTenantsTransactionSendsNothing() throws SQLException {
		startWithTenant(DatabaseKind.POSTGRESQL, true);
		assertThatExceptionOfType(MqttPublishException.class).isThrownBy(() -> commit(() -> {
			publish("aborted");
			assertThatRuntimeException().isThrownBy(() -> insert(-1));
		}));
		assertStored();
	}

	@Test
	void aFailedCommitOfTheTenantSaysThatItsMessageIsSent() throws SQLException {
		startWithTenant(DatabaseKind.POSTGRESQL, true);
		this.sql.execute("ALTER TABLE item ADD UNIQUE (n) INITIALLY DEFERRED");
		assertThatRuntimeException().isThrownBy(() -> commit(() -> {
			insert(1);
			insert(1);
			publish("early");
		}));
		assertThat(waiting()).containsExactly("early");
		assertThatRuntimeException().isThrownBy(this.stored.get("early")::join)
			.withMessageContaining("is sent although");
	}

	@ParameterizedTest
	@EnumSource
	void theLastFlushOfJpaAndItsPublishesSucceedOrFailTogether(DatabaseKind kind) throws SQLException {
		startWithTenant(kind, true);
		manageWith(Tenants.jpa(this.source, Map.of(), Item.class.getName()));
		commit(() -> persist(1, "listener"));
		assertThatRuntimeException().isThrownBy(() -> commit(() -> persist(2, "unstorable")));
		assertThatRuntimeException().isThrownBy(() -> commit(() -> {
			publish("before a failed flush");
			persist(-1, "refused");
		}));
		assertStored("listener");
		assertThat(count("item")).isOne();
	}

	@Test
	void aManagerThatIsNoBeanPublishesWhatTheTenantCommits() throws SQLException {
		startWithTenant(DatabaseKind.H2, true);
		this.transaction = new TransactionTemplate(new JdbcTransactionManager(this.source));
		commit(() -> publish("committed"));
		rollBack(() -> publish("rolled back"));
		commit(() -> afterCommit(() -> publish("listener")));
		assertThatRuntimeException().isThrownBy(() -> commit(() -> publish("unstorable")));
		assertStored("committed", "listener");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aSecondManagerGetsOneWarningUnlessItOnlyReads(boolean readOnly, CapturedOutput output) {
		this.main = DatabaseKind.H2.create();
		start(this.main);
		manageWith(new JdbcTransactionManager(DatabaseKind.H2.createEmpty()));
		commit(() -> afterCommit(() -> publish("listener")));
		assertThat(output.getAll()).doesNotContain("even after a rollback");
		this.transaction.setReadOnly(readOnly);
		rollBack(() -> publish("first"));
		rollBack(() -> publish("second"));
		assertStored("listener", "first", "second");
		assertThat(output.getAll().lines().filter((line) -> line.contains("even after a rollback")))
			.hasSize(readOnly ? 0 : 1);
	}

	private void startWithTenant(DatabaseKind kind, boolean withTables) throws SQLException {
		this.main = kind.create();
		new JdbcTemplate(this.main).execute("ALTER TABLE GOBRIDGE_OUTBOX ADD CHECK (TOPIC <> 'unstorable')");
		DataSource north = switch (kind) {
			case H2 -> kind.createEmpty();
			case POSTGRESQL -> closing(PostgreSql.shared()).dataSource();
			case MARIADB -> confined(kind, kind.createEmpty());
		};
		if (withTables) {
			TestDatabase.create(north, kind.platform());
		}
		new JdbcTemplate(north).execute("CREATE TABLE item (n INT CHECK (n > 0))");
		start(Tenants.router(poolOfOne(this.main), poolOfOne(north)));
		Tenants.selectNorth();
	}

	/** Connects as a user who has no privileges outside the schema. */
	private static DataSource confined(DatabaseKind kind, DataSource database) throws SQLException {
		String schema = Tenants.schemaOf(database);
		String user = "u" + UUID.randomUUID().toString().substring(0, 8);
		JdbcTemplate admin = new JdbcTemplate(database);
		if (kind == DatabaseKind.POSTGRESQL) {
			admin.execute(("CREATE USER %1$s; GRANT USAGE ON SCHEMA %2$s TO %1$s; "
					+ "GRANT ALL ON ALL TABLES IN SCHEMA %2$s TO %1$s")
				.formatted(user, schema));
			((PGSimpleDataSource) database).setUser(user);
			return database;
		}
		admin.execute("CREATE USER " + user + "@'127.0.0.1'");
		admin.execute("GRANT ALL ON " + schema + ".* TO " + user + "@'127.0.0.1'");
		String url = admin.execute((Connection connection) -> connection.getMetaData().getURL());
		return new DriverManagerDataSource(url.replaceFirst("user=\\w+", "user=" + user));
	}

	private String createSchema(DatabaseKind kind) throws SQLException {
		if (kind != DatabaseKind.H2) {
			return Tenants.schemaOf(kind.create());
		}
		new JdbcTemplate(this.main).execute("CREATE SCHEMA NORTH");
		return "NORTH";
	}

	private HikariDataSource poolOfOne(DataSource database) {
		HikariDataSource pool = closing(new HikariDataSource());
		pool.setDataSource(database);
		pool.setMaximumPoolSize(1);
		return pool;
	}

	private <T extends AutoCloseable> T closing(T resource) {
		this.resources.push(resource);
		return resource;
	}

	private void start(DataSource source) {
		Runnable nothing = () -> {
		};
		this.source = source;
		this.sql = new JdbcTemplate(source);
		this.stores = closing(new JdbcStores(source, nothing, source, nothing, "app", SessionClock.SYSTEM));
		this.outbox = this.stores.outbox(new OutboxChoice(OutboxStorage.JDBC, "app", 100, false), "gobridge.mqtt.",
				null);
		manageWith(new JdbcTransactionManager(source));
	}

	private void manageWith(AbstractPlatformTransactionManager manager) {
		TransactionTracker.track(manager);
		this.transaction = new TransactionTemplate(manager);
	}

	private void publish(String topic) {
		CompletableFuture<Void> result = this.outbox
			.store(new OutboxRecord(UUID.randomUUID().toString(), Instant.EPOCH, OutboxContractTests.message(topic)));
		this.stored.put(topic, result);
		if (result.isCompletedExceptionally()) {
			result.join();
		}
	}

	private void insert(int number) {
		this.sql.update("INSERT INTO item VALUES (?)", number);
	}

	private void persist(int number, String topic) {
		Item item = new Item();
		item.n = number;
		item.listener = () -> publish(topic);
		JpaTransactionManager manager = (JpaTransactionManager) this.transaction.getTransactionManager();
		EntityManagerFactoryUtils.getTransactionalEntityManager(manager.getEntityManagerFactory()).persist(item);
	}

	private void commit(Runnable work) {
		this.transaction.executeWithoutResult((status) -> work.run());
	}

	private void rollBack(Runnable work) {
		this.transaction.executeWithoutResult((status) -> {
			work.run();
			status.setRollbackOnly();
		});
	}

	private static void afterCommit(Runnable work) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				work.run();
			}

		});
	}

	private int count(String rows) {
		return this.sql.queryForObject("SELECT COUNT(*) FROM " + rows, Integer.class);
	}

	private List<String> waiting() {
		return new JdbcTemplate(this.main).queryForList("SELECT TOPIC FROM GOBRIDGE_OUTBOX WHERE STATE = 0 ORDER BY ID",
				String.class);
	}

	/** Only a row of the transaction itself appears in a snapshot that is older. */
	private void assertJoins(String table) {
		this.transaction.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
		rollBack(() -> {
			int before = count(table);
			publish("joined");
			assertThat(count(table)).isEqualTo(before + 1);
		});
		assertThat(waiting()).doesNotContain("joined");
	}

	private void assertStored(String... topics) {
		assertThat(waiting()).containsExactly(topics);
		this.stored.forEach((topic, result) -> {
			assertThat(result).as(topic).isDone();
			assertThat(result.isCompletedExceptionally()).as(topic).isEqualTo(!List.of(topics).contains(topic));
		});
	}

	@Entity(name = "item")
	static class Item {

		@Id
		int n;

		transient Runnable listener;

		@PostPersist
		void persisted() {
			this.listener.run();
		}

	}

}
