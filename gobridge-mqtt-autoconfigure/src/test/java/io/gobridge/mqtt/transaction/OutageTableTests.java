package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.util.List;

import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.R2dbcNonTransientResourceException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.dao.DataAccessResourceFailureException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The states and codes of databases, including those that no test can start.
 */
class OutageTableTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			25006, 0, cannot execute INSERT in a read-only transaction, true
			28P01, 0, password authentication failed, true
			3D000, 0, 'pool - Connection is not available, request timed out after 30000ms', true
			3D000, 0, database does not exist, false
			P0001, 0, rejected by a trigger, false
			42000, 1203, too many connections of the user, true
			42000, 1064, syntax error, false
			HY000, 1021, disk full, true
			HY000, 1114, table full, true
			HY000, 1205, lock wait timeout, false
			S0002, 3906, the database is read-only, true
			S0004, 9002, the transaction log is full, true
			S0001, 6005, shutdown is in progress, true
			S0002, 208, invalid object name, false
			S0001, 1114, a code of another vendor, false
			72000, 16000, ORA-16000: open for read-only access, true
			61000, 20, ORA-00020: maximum number of processes exceeded, true
			72000, 1653, ORA-01653: unable to extend table, true
			23000, 1, ORA-00001: unique constraint violated, false
			""")
	void jdbcAndR2dbcAgree(String state, int code, String message, boolean outage) {
		assertThat(List.of(new SQLException(message, state, code),
				new R2dbcNonTransientResourceException(message, state, code)))
			.allMatch((cause) -> DatabaseFailures.isOutage(cause) == outage)
			.allMatch((cause) -> DatabaseFailures
				.isOutage(new DataAccessResourceFailureException("failed", cause)) == outage);
	}

	@Test
	void aNativeImageCanReadTheStateOfR2dbc() {
		RuntimeHints hints = new RuntimeHints();
		AotServices.factories()
			.load(RuntimeHintsRegistrar.class)
			.forEach((registrar) -> registrar.registerHints(hints, getClass().getClassLoader()));
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(R2dbcException.class, "getSqlState"))
			.accepts(hints);
	}

}
