package io.gobridge.mqtt.router.failure;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.r2dbc.spi.ConnectionFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.r2dbc.core.DatabaseClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;

/**
 * Tests inserts that fail for a missing partition or a used-up sequence. If most devices
 * fail, their messages wait as in an outage. If only one device fails, its messages
 * become dead letters.
 */
@Tag("slow")
class ExhaustedTableTests extends IsolatingRouterFixture {

	private static final int DEVICES = 10;

	private static final String INSERT = "insert into reading (mon) values (?)";

	private static final String PARTITIONED = "create table reading (mon int check (mon <> 0)) partition by range (mon)";

	private static final String JANUARY = "create table january partition of reading for values from (0) to (2)";

	private final JdbcTemplate jdbc = new JdbcTemplate();

	@AfterEach
	void disconnect() {
		if (this.jdbc.getDataSource() instanceof SingleConnectionDataSource connection) {
			connection.destroy();
		}
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL,false", "POSTGRESQL,true", "MARIADB,false", "MARIADB,true" })
	void readingsWaitForAMissingPartition(DatabaseKind kind, boolean batch) throws SQLException {
		createJanuary(kind);
		this.fault = (reading) -> insert(2, batch);
		assertAllWaitFor((kind == DatabaseKind.POSTGRESQL)
				? "create table february partition of reading for values from (2) to (3)"
				: "alter table reading add partition (partition february values less than (3))");
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL,false", "POSTGRESQL,true", "MARIADB,false", "MARIADB,true" })
	void readingsWaitWhileTheIdentifiersAreUsedUp(DatabaseKind kind, boolean batch) throws SQLException {
		connect(kind);
		this.fault = (reading) -> insert(1, batch);
		if (kind == DatabaseKind.POSTGRESQL) {
			this.jdbc.execute("create table reading (id serial primary key, mon int)");
			this.jdbc.execute("select setval('reading_id_seq', 2147483647)");
			assertAllWaitFor("alter table reading alter id type bigint; alter sequence reading_id_seq as bigint");
		}
		else {
			this.jdbc.execute("create table reading (id int auto_increment primary key, mon int)");
			this.jdbc.execute("insert into reading values (2147483647, 1)");
			assertAllWaitFor("alter table reading modify id bigint auto_increment, auto_increment = 2147483648");
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void oneDeviceWithAWrongClockMakesDeadLetters(DatabaseKind kind) throws SQLException {
		createJanuary(kind);
		this.fault = (reading) -> insert((reading.device() == 0) ? 99 : 1, false);
		sendThreeRounds();
		assertOnlyGivenUp((reading) -> reading.device() == 0);
	}

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL,0", "POSTGRESQL,-3000000000", "MARIADB,-3000000000" })
	void anInvalidValueMakesDeadLettersEvenIfAllDevicesSendIt(DatabaseKind kind, long month) throws SQLException {
		createJanuary(kind);
		this.fault = (reading) -> insert(month, false);
		sendThreeRounds();
		assertOnlyGivenUp((reading) -> true);
	}

	@Test
	@EnabledIfPostgreSql
	void aMissingPartitionIsToldFromAViolatedCheckOverR2dbc() {
		try (PostgreSql database = PostgreSql.shared()) {
			PGSimpleDataSource source = (PGSimpleDataSource) database.dataSource();
			new JdbcTemplate(source).batchUpdate(PARTITIONED, JANUARY);
			DatabaseClient client = DatabaseClient.create(ConnectionFactories.get(
					"r2dbc:postgresql://app@127.0.0.1:" + source.getPortNumbers()[0] + "/" + source.getDatabaseName()));
			assertThatThrownBy(client.sql("insert into reading values (0)").then()::block)
				.matches(DatabaseFailures::isConstraintViolation);
			assertThatThrownBy(client.sql("insert into reading values (2)").then()::block)
				.matches((failure) -> !DatabaseFailures.isConstraintViolation(failure));
		}
	}

	/**
	 * The exception is built by hand, because a real PostgreSQL translates its errors
	 * only if the machine has the locale.
	 */
	@Test
	void aMissingPartitionIsRecognizedInGerman() {
		assertThat(DatabaseFailures
			.isConstraintViolation(new PSQLException(new ServerErrorMessage(String.join("\0", "SFEHLER", "C23514",
					"Mkeine Partition von Relation »reading« für die Zeile gefunden", "RExecFindPartition", "")))))
			.isFalse();
	}

	private void connect(DatabaseKind kind) throws SQLException {
		this.jdbc.setDataSource(new SingleConnectionDataSource(kind.createEmpty().getConnection(), true));
		if (kind == DatabaseKind.MARIADB) {
			// Use German errors, to check that their classification does not depend on
			// the English text.
			this.jdbc.execute("set lc_messages = 'de_DE'");
		}
	}

	private void createJanuary(DatabaseKind kind) throws SQLException {
		connect(kind);
		this.jdbc.execute(PARTITIONED
				+ ((kind == DatabaseKind.POSTGRESQL) ? "; " + JANUARY : " (partition january values less than (2))"));
	}

	private @Nullable Exception insert(long month, boolean batch) {
		Object[] row = { month };
		return catchException(
				batch ? () -> this.jdbc.batchUpdate(INSERT, List.of(row, row)) : () -> this.jdbc.update(INSERT, row));
	}

	private void sendThreeRounds() {
		deploy(readings(Style.PLAIN));
		for (int round = 0; round < 3; round++) {
			send(IntStream.range(0, DEVICES));
			pass(Duration.ofSeconds(10));
		}
	}

	private void assertAllWaitFor(String repair) {
		sendThreeRounds();
		assertThat(this.letters.size()).as("dead letters").isZero();
		assertThat(isDegraded()).isTrue();
		this.jdbc.execute(repair);
		awaitAllInOrder();
	}

}
