package io.gobridge.mqtt.deduplication;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import com.alibaba.druid.pool.DruidDataSource;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the transaction that a route begins for a single message, without de-duplication.
 * Runs on one connection to MariaDB.
 */
@Tag("slow")
class LoneTransactionTests {

	@AutoClose
	private final DruidDataSource pool = new DruidDataSource();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.pool);

	private HandlerTransaction transaction;

	@BeforeEach
	void connect() throws SQLException {
		try (Connection connection = DatabaseKind.MARIADB.createEmpty().getConnection()) {
			this.pool.setUrl(connection.getMetaData().getURL());
			// MySQL's driver reports the user name as user@host.
			this.pool.setUsername(connection.getMetaData().getUserName().split("@")[0]);
		}
		// Druid's SQL firewall must accept the statements that the guard sends.
		this.pool.setFilters("wall");
		this.pool.setTestWhileIdle(false);
		this.pool.setMaxActive(1);
		this.jdbc.execute("create table reading (id int primary key)");
		StaticListableBeanFactory beans = new StaticListableBeanFactory();
		beans.addBean("manager", new JdbcTransactionManager(this.pool));
		this.transaction = HandlerTransaction.shared(beans, null);
	}

	private void handle(Runnable handler) throws Exception {
		this.transaction.execute(() -> {
			this.transaction.watch((obstacle) -> {
			});
			handler.run();
			return true;
		});
	}

	private void insert(int id) {
		this.jdbc.update("insert into reading values (?)", id);
	}

	private List<Integer> rows() {
		return this.jdbc.queryForList("select id from reading order by id", Integer.class);
	}

	@Test
	void aHandlersOwnRollbackAndCommitMeanWhatTheyMeanInPlainSpring() throws Exception {
		handle(() -> {
			insert(1);
			this.jdbc.execute("rollback");
			insert(2);
		});
		handle(() -> {
			insert(3);
			this.jdbc.execute("commit");
			insert(4);
		});

		assertThat(rows()).containsExactly(2, 3, 4);
	}

	@Test
	void anErrorThatUndoesOnlyItsStatementDoesNotFailTheTransaction() throws Exception {
		handle(() -> {
			insert(1);
			assertThatExceptionOfType(DuplicateKeyException.class).isThrownBy(() -> insert(1));
		});

		assertThat(rows()).containsExactly(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "commit", "start transaction", "create table if not exists device (id int)" })
	void aHandlerThatEndsTheTransactionItselfMayAlsoCatchAnError(String ending) throws Exception {
		handle(() -> {
			insert(1);
			assertThatExceptionOfType(DuplicateKeyException.class).isThrownBy(() -> insert(1));
			this.jdbc.execute(ending);
			insert(2);
		});

		assertThat(rows()).containsExactly(1, 2);
	}

	@Test
	void theGuardCostsNoRequest() throws Exception {
		long start = requests();
		this.transaction.execute(() -> this.jdbc.update("insert into reading values (?)", 1));
		long unguarded = requests() - start;

		start = requests();
		handle(() -> insert(2));

		assertThat(requests() - start).isEqualTo(unguarded);
	}

	private long requests() {
		return this.jdbc.queryForObject("show session status like 'Questions'", (row, number) -> row.getLong(2));
	}

}
