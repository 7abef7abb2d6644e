package io.gobridge.mqtt.transaction;

import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import static io.gobridge.mqtt.transaction.OutageTable.code;
import static io.gobridge.mqtt.transaction.OutageTable.message;
import static io.gobridge.mqtt.transaction.OutageTable.state;

/**
 * The SQL errors that each database reports with its own states and codes. An error is
 * recognized without a {@link Database}, since an exception does not say which database
 * it came from. {@link OutageTable} lists the errors that mean an outage.
 */
public enum SqlError {

	/**
	 * A duplicate key. PostgreSQL and H2 use the SQL state, and MySQL and MariaDB the
	 * error code.
	 */
	DUPLICATE_KEY(state("23505").or(code(1062))),

	/**
	 * A violated CHECK constraint in MySQL. Matched by its code, since MySQL reports it
	 * with the general state HY000.
	 */
	CHECK_VIOLATED(code(3819)),

	/**
	 * The table has no partition for the row. PostgreSQL reports that with the SQL state
	 * of a violated CHECK constraint. The error code is MySQL's and MariaDB's.
	 */
	NO_PARTITION(state("23514").and(ServerRoutine.is("ExecFindPartition")).or(state("HY000").and(code(1526)))),

	/**
	 * A sequence or an auto-increment column is used up. Matches the standard SQL state
	 * and MariaDB's code. MySQL instead reports a duplicate key for the largest signed or
	 * unsigned INT.
	 */
	SEQUENCE_USED_UP(
			state("2200H").or(state("22003").and(code(167))).or(code(1062).and(message("'(2147483647|4294967295)'")))),

	/**
	 * A deadlock, serialization failure or lock timeout. The states are the standard
	 * serialization failure, PostgreSQL's deadlock and lock timeout, and H2's lock
	 * timeout and concurrent update. The codes are MariaDB's "record has changed", a lock
	 * timeout, and MySQL's conflicts of user locks, NOWAIT and group replication.
	 */
	LOCK_CONFLICT(state("40001|40P01|55P03|HYT00|90131").or(state("HY000").and(code(1020, 1205, 3058, 3572)))
		.or(state("40000").and(code(3101)))),

	/**
	 * The whole transaction is rolled back. The codes are MariaDB's conflict under
	 * {@code innodb_snapshot_isolation}, and InnoDB's full lock table. MariaDB's driver
	 * reports the state 25S03 after it has reconnected.
	 */
	ROLLED_BACK(state("40.*|25S03").or(state("HY000").and(code(1020, 1206)))),

	/** PostgreSQL refuses a statement, because an earlier one has failed. */
	TRANSACTION_ABORTED(state("25P02")),

	/**
	 * A write in a read-only transaction on PostgreSQL, the only database that then
	 * aborts the transaction. PostgreSQL is recognized by the error code 0, since it has
	 * no vendor codes.
	 */
	READ_ONLY_THAT_ABORTS(state("25006").and(code(0))),

	/**
	 * InnoDB's lock timeout, which undoes only its statement by default. MySQL's driver
	 * gives it the state of a rollback all the same.
	 */
	INNODB_LOCK_TIMEOUT(code(1205)),

	/** A statement exceeds MySQL's or MariaDB's {@code max_allowed_packet}. */
	PACKET_TOO_LARGE(code(1153)),

	/**
	 * The connection limit of the server or the user is reached. The state is
	 * PostgreSQL's, and the codes are MySQL's.
	 */
	TOO_MANY_CONNECTIONS(state("53300").or(code(1040, 1203, 1226))),

	/**
	 * InnoDB refuses a write under READ COMMITTED, because the binary log has the format
	 * STATEMENT.
	 */
	BINARY_LOG_NEEDS_ROWS(state("HY000").and(code(1665))),

	/** A missing table. PostgreSQL uses the first state, and H2 also the last two. */
	NO_SUCH_TABLE(state("42P01|42S0[234]")),

	/** A missing column. PostgreSQL uses the first state. */
	NO_SUCH_COLUMN(state("42703|42S22")),

	/**
	 * A missing table or privilege: the standard state class 42, and H2's state for a
	 * missing privilege. 42P05 is excluded, since it is a duplicate prepared statement,
	 * as can occur behind PgBouncer.
	 */
	MISSING_OR_FORBIDDEN(state("42(?!P05$).*|90096"));

	private final Predicate<Throwable> test;

	SqlError(Predicate<Throwable> test) {
		this.test = test;
	}

	/**
	 * Whether an exception of JDBC or R2DBC is this error. Its causes are not examined.
	 */
	public boolean is(@Nullable Throwable failure) {
		return failure != null && this.test.test(failure);
	}

}
