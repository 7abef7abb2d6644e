package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

import io.gobridge.mqtt.transaction.TransactionTracker;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbXid;
import org.postgresql.xa.PGXADataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * PostgreSQL's driver reports auto-commit whether or not JTA has enlisted a connection.
 */
@Tag("slow")
@EnabledIfPostgreSql
class XaTransactionTests {

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void onlyAnEnlistedConnectionIsInTheGlobalTransaction(boolean enlisted) throws Exception {
		XAConnection branch = connect(enlisted);
		try {
			DataSource source = new SingleConnectionDataSource(branch.getConnection(), true);
			UserTransaction global = mock();
			given(global.getStatus()).willReturn(Status.STATUS_NO_TRANSACTION, Status.STATUS_ACTIVE);
			JtaTransactionManager manager = new JtaTransactionManager(global);
			TransactionTracker.track(manager);
			new TransactionTemplate(manager).executeWithoutResult((status) -> {
				new JdbcTemplate(source).execute("SELECT 1");
				assertThat(new JdbcTransactions(source).current() != null).isEqualTo(enlisted);
			});
		}
		finally {
			branch.close();
		}
	}

	private static XAConnection connect(boolean enlisted) throws SQLException, XAException {
		PGXADataSource source = new PGXADataSource();
		try (Connection plain = DatabaseKind.POSTGRESQL.create().getConnection()) {
			source.setUrl(plain.getMetaData().getURL());
			source.setUser(plain.getMetaData().getUserName());
		}
		XAConnection branch = source.getXAConnection();
		if (enlisted) {
			branch.getXAResource().start(new MariaDbXid(1, new byte[1], new byte[1]), XAResource.TMNOFLAGS);
		}
		return branch;
	}

}
