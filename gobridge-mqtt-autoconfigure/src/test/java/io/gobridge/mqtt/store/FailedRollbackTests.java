package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class FailedRollbackTests {

	/**
	 * Imitates a connection that is closed before the rollback, as by an idle timeout
	 * that expires while the driver builds a huge statement.
	 */
	@Test
	void aRefusalIsNotTakenForAnOutageWhenItsRollbackFails() {
		DataSource database = DatabaseKind.H2.createEmpty();
		new JdbcTemplate(database).execute("CREATE TABLE NARROW (CONTENT VARCHAR(1))");

		assertThatExceptionOfType(StoreException.class)
			.isThrownBy(() -> new JdbcStore(database, Runnable::run).call((sql) -> {
				try {
					return sql.update("INSERT INTO NARROW VALUES ('too long')");
				}
				finally {
					close(DataSourceUtils.getConnection(database));
				}
			}))
			.satisfies((failure) -> assertThat(failure.getKind()).isEqualTo(StoreException.Kind.TOO_LARGE));
	}

	private static void close(Connection connection) {
		try {
			connection.close();
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
