package io.gobridge.mqtt.transaction;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchException;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;

/**
 * Tests that {@link CommitGuard} leaves ordinary handlers alone, and what it costs them.
 */
@Tag("slow")
class CommitGuardTests {

	@AutoClose
	private final HikariDataSource pool = new HikariDataSource();

	private final JdbcTemplate jdbc = new JdbcTemplate();

	private final TransactionTemplate transaction = new TransactionTemplate();

	private int calls;

	private void connect(DatabaseKind kind) {
		connect(kind.createEmpty());
	}

	private void connect(DataSource database) {
		this.pool.setDataSource(database);
		this.pool.setMaximumPoolSize(1);
		new JdbcTemplate(this.pool).execute("create table reading (id int)");
		new JdbcTemplate(this.pool).execute("create table device (id int primary key)");
		new JdbcTemplate(this.pool).execute("insert into device values (1)");
		use(this.pool);
	}

	private void use(DataSource database) {
		JdbcTransactionManager manager = new JdbcTransactionManager(database);
		TransactionTracker.track(manager);
		this.transaction.setTransactionManager(manager);
		this.jdbc.setDataSource(database);
	}

	private void handle(Runnable handler) throws Exception {
		new CommitGuard(1, false).call(() -> this.transaction.execute((status) -> {
			handler.run();
			return ++this.calls;
		}));
	}

	private void insert(int id) {
		this.jdbc.update("insert into reading values (?)", id);
	}

	private void catchDuplicate() {
		assertThatExceptionOfType(DuplicateKeyException.class)
			.isThrownBy(() -> this.jdbc.update("insert into device values (1)"));
	}

	private List<Integer> rows() {
		return this.jdbc.queryForList("select id from reading order by id", Integer.class);
	}

	@Test
	void postgreSqlGetsNoFurtherStatement() throws Exception {
		connect(DatabaseKind.POSTGRESQL);
		AtomicReference<Statement> statement = new AtomicReference<>();
		use(new DelegatingDataSource(this.pool) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection real = super.getConnection();
				Connection watched = mock(Connection.class, delegatesTo(real));
				statement.set(mock(Statement.class, delegatesTo(real.createStatement())));
				willReturn(statement.get()).given(watched).createStatement();
				return watched;
			}

		});
		handle(() -> insert(1));
		assertThat(mockingDetails(statement.get()).getInvocations()).map((call) -> call.getMethod().getName())
			.isNotEmpty()
			.noneMatch((name) -> name.startsWith("execute"));
	}

	@Test
	void mariaDbGetsNoFurtherRequestEvenIfAnErrorIsCaught() throws Exception {
		connect(DatabaseKind.MARIADB);
		Runnable handler = () -> {
			insert(1);
			catchDuplicate();
		};
		handle(handler);
		long start = requests();
		this.transaction.executeWithoutResult((status) -> handler.run());
		long unguarded = requests() - start;

		start = requests();
		handle(handler);

		assertThat(requests() - start).isEqualTo(unguarded);
		assertThat(this.calls).isEqualTo(2);
	}

	private long requests() {
		return this.jdbc.queryForObject("show session status like 'Questions'", (row, number) -> row.getLong(2));
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "commit", "call finish()", "truncate table device", "create or replace view v as select 1" })
	void aHandlerThatCommitsOnMariaDbRunsOnce(String ending) throws Exception {
		connect(DatabaseKind.MARIADB);
		this.jdbc.execute("create procedure finish() commit");
		catchDuplicate();
		for (int id : List.of(1, 2, 3)) {
			handle(() -> {
				insert(id);
				this.jdbc.execute(ending);
			});
		}
		assertThat(rows()).containsExactly(1, 2, 3);
	}

	@Test
	void aHandlerThatCommitsOnlySometimesIsNotRepeated() throws Exception {
		connect(DatabaseKind.MARIADB);
		catchDuplicate();
		handle(() -> insert(1));
		for (int id : List.of(2, 3, 4)) {
			handle(() -> {
				insert(id);
				this.jdbc.execute("create table if not exists device" + id + " (id int)");
			});
		}
		assertThat(rows()).containsExactly(1, 2, 3, 4);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aHandlerMayStillChooseItsIsolation(DatabaseKind kind) throws Exception {
		connect(kind);
		for (int id : List.of(1, 2)) {
			handle(() -> {
				this.jdbc.execute("set transaction isolation level serializable");
				insert(id);
			});
		}
		assertThat(rows()).containsExactly(1, 2);
	}

	@Test
	void aLazyConnectionToPostgreSqlStaysLazyAndIsGuarded() throws Exception {
		connect(DatabaseKind.POSTGRESQL);
		AtomicInteger borrowed = new AtomicInteger();
		use(new LazyConnectionDataSourceProxy(DataSources.counting(this.pool, borrowed)));
		handle(() -> insert(1));
		borrowed.set(0);
		handle(() -> {
		});
		assertThat(borrowed).hasValue(0);

		assertThatIllegalStateException().isThrownBy(() -> handle(() -> {
			insert(2);
			catchDuplicate();
		}));
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aHandlerMayStillChooseItsDatabaseBehindALazyProxy() throws Exception {
		connect(DatabaseKind.MARIADB);
		AtomicReference<String> tenant = new AtomicReference<>();
		AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				return tenant.get();
			}

		};
		routing.setTargetDataSources(Map.of("north", this.pool));
		routing.setDefaultTargetDataSource(DatabaseKind.MARIADB.createEmpty());
		routing.afterPropertiesSet();
		use(new LazyConnectionDataSourceProxy(routing));
		handle(() -> {
			tenant.set("north");
			insert(1);
		});
		assertThat(rows()).containsExactly(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aCaughtLockTimeoutFailsTheCommitOnlyIfTheServerHasRolledBack(boolean rollsBack) throws Exception {
		try (MariaDb server = rollsBack ? MariaDb.startWith("--innodb-rollback-on-timeout") : MariaDb.start();
				Connection rival = server.dataSource().getConnection()) {
			connect(server.dataSource());
			rival.setAutoCommit(false);
			rival.createStatement().execute("delete from device");
			Exception refusal = catchException(() -> handle(() -> {
				insert(1);
				this.jdbc.execute("set innodb_lock_wait_timeout = 1");
				assertThatException().isThrownBy(() -> this.jdbc.update("delete from device"));
				insert(2);
			}));
			rival.rollback();
			assertThat(refusal != null && DatabaseFailures.isLockConflict(refusal)).isEqualTo(rollsBack);
			assertThat(rows()).isEqualTo(rollsBack ? List.of() : List.of(1, 2));
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void releasingTheConnectionOfAStatementLeavesTheTransactionOpen(boolean proxies) throws Exception {
		connect(DatabaseKind.POSTGRESQL);
		DataSource database = proxies
				? new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(this.pool)) : this.pool;
		use(database);
		handle(() -> {
			this.jdbc.queryForStream("select 1", (row, number) -> 1).close();
			DataSourceUtils.releaseConnection(
					this.jdbc.query("select 1", (ResultSet row) -> row.getStatement().getConnection()), database);
			insert(1);
		});
		assertThat(rows()).containsExactly(1);
	}

	@Test
	void aConnectionWithoutAPoolKeepsTheInterfacesOfItsDriver() throws Exception {
		DataSource database = DatabaseKind.POSTGRESQL.createEmpty();
		use(database);
		handle(() -> {
			Connection connection = DataSourceUtils.getConnection(database);
			assertThat(connection).isInstanceOf(PGConnection.class).isEqualTo(DataSourceUtils.getConnection(database));
			this.jdbc.execute((Statement statement) -> assertThat(statement.getConnection()).isSameAs(connection));
		});
		assertThat(this.calls).isOne();
	}

}
