package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.util.List;

import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.R2dbcNonTransientResourceException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.RecoverableDataAccessException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which SQL states and vendor codes count as an outage, also for databases that the
 * tests cannot start, such as Oracle and SQL Server.
 */
class OutageTableTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			25006, 0, cannot execute INSERT in a read-only transaction, true
			S1009, 0, Connection is read-only. Queries leading to data modification are not allowed, true
			S1009, 0, Parameter index out of range, false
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
			72000, 1691, ORA-01691: unable to extend lob segment, true
			57P04, 0, the database was dropped, true
			53200, 0, a statement has run out of memory, false
			HY000, 1135, no thread for the connection, true
			HY000, 1862, the password has expired, true
			HY000, 1874, InnoDB is read-only, true
			HY000, 3118, the account is locked, true
			HY000, 3169, the session was killed, true
			HY000, 3989, the schema is read-only, true
			HY000, 4031, The client was disconnected by the server because of inactivity, true
			HY000, 4031, Referenced trigger 't' does not exist, false
			HY000, 4150, User is blocked because of too many credential errors, true
			HY000, 4151, 'Access denied, this account is locked', true
			HY000, 4151, Unexpected end of input found at row 1, false
			S0001, 983, the replica has no role, true
			S0001, 18488, the password has expired, true
			S0001, 40642, the server is too busy, true
			42000, 4060, a code of another vendor, false
			90097, 90097, the database is read-only, true
			90135, 90135, the database is in exclusive mode, true
			""")
	void jdbcAndR2dbcAgree(String state, int code, String message, boolean outage) {
		assertThat(List.of(new SQLException(message, state, code),
				new R2dbcNonTransientResourceException(message, state, code)))
			.allMatch((cause) -> DatabaseFailures.isOutage(cause) == outage)
			.allMatch((cause) -> DatabaseFailures
				.isOutage(new DataAccessResourceFailureException("failed", cause)) == outage);
	}

	/**
	 * The error codes are those in {@code SQLServerError.TransientError} of mssql-jdbc
	 * 13.2.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 64, 233, 4060, 4221, 10053, 10054, 10928, 10929, 40020, 40143, 40166, 40197, 40501, 40540,
			40613, 42108, 42109, 49918, 49919, 49920 })
	void whatMicrosoftsDriverCallsTransientIsAnOutage(int code) {
		jdbcAndR2dbcAgree("S0001", code, "transient", true);
	}

	/**
	 * The SQL states are those for which Oracle's driver throws
	 * {@link SQLRecoverableException}, according to {@code errorMap.xml} of ojdbc11 23.9.
	 */
	@ParameterizedTest
	@CsvSource({ "61000, 21, true", "60000, 376, true", "64000, 1115, true", "99999, 17830, true", "08006, 3113, true",
			"22000, 17824, false", "0A000, 18903, false", "72000, 17089, false" })
	void whatOraclesDriverCallsRecoverableIsAnOutageUnlessTheStateBlamesTheRequest(String state, int code,
			boolean outage) {
		SQLException failure = new SQLRecoverableException("ORA-%05d: failed".formatted(code), state, code);
		assertThat(DatabaseFailures.isOutage(new RecoverableDataAccessException("failed", failure))).isEqualTo(outage);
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
