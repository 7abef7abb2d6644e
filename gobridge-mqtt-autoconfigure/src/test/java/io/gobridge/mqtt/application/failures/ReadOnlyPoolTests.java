package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.FailureNotes;
import io.gobridge.mqtt.transaction.ReadOnlyConnections;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests that pooled connections are replaced if they were opened read-only, and stay so
 * after the database accepts writes again.
 */
@Tag("slow")
class ReadOnlyPoolTests {

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private JdbcTemplate direct;

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	@EnabledIfMosquitto
	void aHandlerGetsNewConnections(DatabaseKind kind, @TempDir Path directory) {
		DataSource source = new LazyConnectionDataSourceProxy(pool(kind));
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient device = TestClient.connect(broker.port())) {
			TestApplication.runner()
				.withBean(DataSource.class, () -> source)
				.withBean(Routes.class, () -> new Routes(new JdbcTemplate(source)))
				.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + directory)
				.run((context) -> {
					MqttSession session = context.getBean(MqttSession.class);
					SessionAwait.awaitActive(session);
					device.publish("readings", 1, "first");
					device.publish("readings", 1, "second");
					List<Degradation> problems = await().until(() -> session.snapshot().degradations(),
							(all) -> !all.isEmpty());
					takeWrites();
					await().untilAsserted(() -> assertThat(rows()).containsExactly("first", "second"));
					assertThat(problems).singleElement().satisfies((outage) -> {
						assertThat(outage.reason()).isEqualTo(Degradation.Reason.OUTAGE);
						assertThat(outage.remedy()).containsOnlyOnce("with another pool");
					});
				});
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aStoreGetsNewConnections(DatabaseKind kind) {
		JdbcStore store = new JdbcStore(pool(kind), Runnable::run);
		Runnable write = () -> store.call((jdbc) -> jdbc.update("insert into reading values ('stored')"));
		StoreException refusal = assertThatExceptionOfType(StoreException.class).isThrownBy(write::run).actual();
		takeWrites();
		await().ignoreExceptionsInstanceOf(StoreException.class).untilAsserted(write::run);
		assertThat(rows()).containsExactly("stored");
		assertThat(refusal).hasMessageContaining("with another pool");
	}

	@Test
	void poolsAreFoundBehindWrappers() throws SQLException {
		DataSource database = DatabaseKind.H2.createEmpty();
		List<HikariDataSource> pools = Stream.generate(HikariDataSource::new).limit(4).toList();
		List<Connection> stale = new ArrayList<>();
		for (HikariDataSource each : pools) {
			each.setDataSource(database);
			each.setMaximumPoolSize(1);
			try (Connection connection = each.getConnection()) {
				stale.add(connection.unwrap(Connection.class));
			}
		}
		IsolationLevelDataSourceRouter routing = new IsolationLevelDataSourceRouter();
		routing.setTargetDataSources(Map.of("ISOLATION_SERIALIZABLE", pools.get(0)));
		routing.setDefaultTargetDataSource(new TransactionAwareDataSourceProxy(pools.get(1)));
		routing.afterPropertiesSet();
		List<DataSource> sources = List.of(database, this.pool, new DelegatingDataSource(routing),
				ProxyFactory.getProxy(DataSource.class, new SingletonTargetSource(pools.get(2))), pools.get(3));
		try {
			new ReadOnlyConnections(() -> sources, SessionClock.SYSTEM)
				.accept(new IllegalStateException(new SQLException("the --read-only option", "HY000", 1290)));
			await().untilAsserted(
					() -> assertThat(stale).allSatisfy((connection) -> assertThat(connection.isClosed()).isTrue()));
		}
		finally {
			pools.forEach(HikariDataSource::close);
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aWriteInAHandlersOwnReadOnlyTransactionIsNoOutage(DatabaseKind kind) {
		JdbcTransactionManager manager = new JdbcTransactionManager(pool(kind));
		takeWrites();
		// MySQL's driver enforces read-only transactions itself, and would refuse
		// Spring's SET TRANSACTION READ ONLY.
		manager.setEnforceReadOnly(!MariaDb.isMySql());
		TransactionTracker.track(manager);
		TransactionTemplate transaction = new TransactionTemplate(manager);
		transaction.setReadOnly(true);
		Routes routes = new Routes(new JdbcTemplate(this.pool));
		Throwable failure = catchThrowable(() -> FailureNotes.during(() -> {
			transaction.executeWithoutResult((status) -> routes.store("first"));
			return null;
		}));
		assertThat(failure).isInstanceOf(DataAccessException.class);
		assertThat(DatabaseFailures.isReadOnly(failure)).isFalse();
		assertThat(DatabaseFailures.isOutage(failure)).isFalse();
	}

	/** Makes new connections writable. Open connections stay read-only. */
	private void takeWrites() {
		this.direct.update("update access set refuses = 'off'");
	}

	private List<String> rows() {
		return this.direct.queryForList("select content from reading order by content", String.class);
	}

	private DataSource pool(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		this.direct = new JdbcTemplate(database);
		this.direct.execute("create table reading (content varchar(20))");
		this.direct.execute("create table access (refuses varchar(3))");
		this.direct.execute("insert into access values ('on')");
		String variable = MariaDb.isMySql() ? "transaction_read_only" : "tx_read_only";
		this.pool.setConnectionInitSql((kind == DatabaseKind.POSTGRESQL)
				? "select set_config('default_transaction_read_only', refuses, false) from access"
				: "set session " + variable + " = (select refuses from access)");
		this.pool.setMaximumPoolSize(2);
		this.pool.setDataSource(database);
		return this.pool;
	}

	record Routes(JdbcTemplate jdbc) {

		@MqttRoute(id = "readings", topic = "readings")
		void store(String reading) {
			this.jdbc.update("insert into reading values (?)", reading);
		}

	}

}
