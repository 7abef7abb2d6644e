package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SqlErrorTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			23505, 0,     DUPLICATE_KEY
			23000, 1062,  DUPLICATE_KEY
			23000, 1452,  ''
			HY000, 3819,  CHECK_VIOLATED
			40001, 1213,  LOCK_CONFLICT ROLLED_BACK
			40P01, 0,     LOCK_CONFLICT ROLLED_BACK
			40000, 3101,  LOCK_CONFLICT ROLLED_BACK
			HY000, 1020,  LOCK_CONFLICT ROLLED_BACK
			40003, 0,     ROLLED_BACK
			55P03, 0,     LOCK_CONFLICT
			HYT00, 50200, LOCK_CONFLICT
			90131, 90131, LOCK_CONFLICT
			HY000, 1205,  LOCK_CONFLICT INNODB_LOCK_TIMEOUT
			HY000, 3058,  LOCK_CONFLICT
			HY000, 3572,  LOCK_CONFLICT
			S0001, 1205,  INNODB_LOCK_TIMEOUT
			23514, 0,     ''
			HY000, 1526,  NO_PARTITION
			2200H, 0,     SEQUENCE_USED_UP
			22003, 167,   SEQUENCE_USED_UP
			22003, 1264,  ''
			25P02, 0,     TRANSACTION_ABORTED
			25006, 0,     READ_ONLY_THAT_ABORTS
			25006, 1792,  ''
			HY000, 1206,  ROLLED_BACK
			08S01, 1153,  PACKET_TOO_LARGE
			53300, 0,     TOO_MANY_CONNECTIONS
			,      1040,  TOO_MANY_CONNECTIONS
			42000, 1203,  TOO_MANY_CONNECTIONS MISSING_OR_FORBIDDEN
			42000, 1226,  TOO_MANY_CONNECTIONS MISSING_OR_FORBIDDEN
			HY000, 1665,  BINARY_LOG_NEEDS_ROWS
			42P01, 0,     NO_SUCH_TABLE MISSING_OR_FORBIDDEN
			42S02, 1146,  NO_SUCH_TABLE MISSING_OR_FORBIDDEN
			90096, 90096, MISSING_OR_FORBIDDEN
			42P05, 0,     ''
			,      0,     ''
			""")
	void stateAndCodeNameTheError(String state, int code, String errors) {
		SQLException failure = new SQLException("refused", state, code);
		assertThat(Stream.of(SqlError.values())
			.filter((error) -> error.is(failure))
			.map(Enum::name)
			.collect(Collectors.joining(" "))).isEqualTo(errors);
	}

}
