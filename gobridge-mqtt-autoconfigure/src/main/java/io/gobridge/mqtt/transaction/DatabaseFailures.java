package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.springframework.transaction.TransactionSystemException;

import io.gobridge.mqtt.transaction.OutageTable.Sign;

/**
 * Classifies database failures by their causes and SQL states, regardless of which
 * exceptions wrap them.
 */
public final class DatabaseFailures {

	/**
	 * How many exceptions of a cause chain are followed, since the chain may be circular.
	 */
	private static final int MAX_CAUSES = 50;

	private static final Set<String> UNAVAILABLE_TYPES = Set.of(
			"org.springframework.jdbc.CannotGetJdbcConnectionException",
			"org.springframework.transaction.CannotCreateTransactionException",
			"org.springframework.dao.DataAccessResourceFailureException",
			"org.springframework.dao.RecoverableDataAccessException");

	private static final Predicate<Throwable> CONSTRAINT = OutageTable.type("",
			"org.springframework.dao.DataIntegrityViolationException",
			"java.sql.SQLIntegrityConstraintViolationException", "io.r2dbc.spi.R2dbcDataIntegrityViolationException",
			"org.hibernate.exception.ConstraintViolationException", "jakarta.validation.ConstraintViolationException",
			"org.springframework.validation.method.MethodValidationException")
		.or(OutageTable.state("2[23].*"));

	/**
	 * The exceptions with which the drivers of MySQL and MariaDB refuse an oversized
	 * statement before they send it.
	 */
	private static final Set<String> PACKET_TYPES = Set.of("PacketTooBigException", "MaxAllowedPacketException");

	/** A failed optimistic lock. Spring Data reports it alike for all its stores. */
	static final Predicate<Throwable> STALE_VERSION = OutageTable.type("",
			"org.springframework.dao.OptimisticLockingFailureException", "jakarta.persistence.OptimisticLockException",
			"org.hibernate.StaleStateException", "org.jooq.exception.DataChangedException");

	/**
	 * MongoDB's "NoSuchTransaction". It is labelled as transient, but also follows an
	 * error that the handler has caught, such as a duplicate key, on every retry.
	 */
	private static final Predicate<Throwable> MONGODB_ABORTED = (failure) -> Integer.valueOf(251)
		.equals(DriverMethod.MONGODB_CODE.ask(failure));

	/**
	 * Exceptions that another transaction may have caused, such as a failed optimistic
	 * lock, or a rollback after an error that the handler has caught.
	 */
	private static final Predicate<Throwable> POSSIBLE_CONFLICT_TYPES = OutageTable
		.type("", "org.springframework.dao.ConcurrencyFailureException", "java.sql.SQLTransactionRollbackException",
				"org.springframework.transaction.UnexpectedRollbackException")
		.or(STALE_VERSION)
		.or(MONGODB_ABORTED);

	private static final Set<String> NEO4J_CONFLICTS = Set.of("Neo.TransientError.Transaction.DeadlockDetected",
			"Neo.TransientError.Transaction.LockAcquisitionTimeout", "Neo.TransientError.Transaction.Outdated");

	/**
	 * The classes that Spring gives some lock conflicts, although a retry may succeed.
	 */
	private static final Set<String> MISFILED_TYPES = Set.of("org.springframework.dao.NonTransientDataAccessException",
			"org.springframework.dao.DataIntegrityViolationException");

	private DatabaseFailures() {
	}

	/**
	 * Whether a connection was lost or refused, or the pool had no free connection in
	 * time. Failures that the data or the statement cause, deadlocks and query timeouts
	 * do not count.
	 * @param failure any exception
	 * @return whether the same work can succeed once the database is back
	 */
	public static boolean isUnavailable(Throwable failure) {
		return isUnavailable(failure, false);
	}

	/**
	 * Whether a route should wait for the database. Unlike {@link #isUnavailable}, this
	 * includes a read-only or full database, and subclasses of Spring's exceptions for an
	 * unavailable database.
	 * @param failure any exception
	 * @return whether the same work can succeed once the database is repaired
	 */
	public static boolean isOutage(Throwable failure) {
		return isUnavailable(failure, true) || isReadOnly(failure) || isFull(failure);
	}

	/**
	 * Whether a write was refused for lack of space.
	 * @param failure any exception
	 * @return whether the database's disk, log or table is full
	 */
	public static boolean isFull(Throwable failure) {
		return causes(failure).stream().map(OutageTable::signOf).anyMatch(Sign.NO_WRITES::equals);
	}

	/**
	 * Whether a write was refused because its server or connection is read-only. A
	 * handler's own read-only transaction does not count.
	 * @param failure any exception
	 * @return whether the same write may succeed on another connection
	 */
	public static boolean isReadOnly(Throwable failure) {
		return has(failure, (cause) -> {
			Sign sign = OutageTable.signOf(cause);
			return sign == Sign.READ_ONLY_SERVER
					|| (sign == Sign.READ_ONLY && !FailureNotes.Note.READ_ONLY.isOn(cause));
		});
	}

	private static boolean isUnavailable(Throwable failure, boolean withSubclasses) {
		List<Throwable> causes = causes(failure);
		if (isPacketTooLarge(failure) || causes.stream().map(OutageTable::signOf).anyMatch(Sign.BAD_REQUEST::equals)) {
			return false;
		}
		boolean resourceFailure = false;
		boolean otherState = false;
		for (Throwable cause : causes) {
			Sign sign = OutageTable.signOf(cause);
			if (sign == Sign.NO_DATABASE) {
				return true;
			}
			if (withSubclasses || isUnavailableType(cause.getClass())) {
				// Spring reports a savepoint in an aborted transaction alike.
				if (sign == Sign.NOT_OPENED && cause.getCause() != null
						&& !SqlError.TRANSACTION_ABORTED.is(cause.getCause())) {
					return true;
				}
				resourceFailure |= sign == Sign.RESOURCE_FAILURE;
			}
			otherState |= OutageTable.sqlState(cause) != null;
		}
		return resourceFailure && !otherState;
	}

	/**
	 * Whether a class is one of Spring's exceptions for an unavailable database.
	 * @param type the class of an exception
	 * @return {@code true} for exactly these classes, and not for their subclasses
	 */
	public static boolean isUnavailableType(Class<?> type) {
		return UNAVAILABLE_TYPES.contains(type.getName());
	}

	/**
	 * Whether a statement exceeded {@code max_allowed_packet}, which MySQL and MariaDB
	 * report like a lost connection.
	 * @param failure any exception
	 * @return whether the statement was too large
	 */
	public static boolean isPacketTooLarge(Throwable failure) {
		return has(failure, SqlError.PACKET_TOO_LARGE::is)
				|| has(failure, (cause) -> PACKET_TYPES.contains(cause.getClass().getSimpleName()));
	}

	/**
	 * Whether data has broken a constraint of the database or of Bean Validation, or does
	 * not fit its column (SQL state classes 23 and 22). A missing partition and a used-up
	 * sequence have such states too, but do not count, since the data is not at fault.
	 * Nor does a write conflict of MongoDB, which Spring reports as a violation.
	 * @param failure any exception
	 * @return whether the data is at fault, and not a dependency
	 */
	public static boolean isConstraintViolation(Throwable failure) {
		return has(failure, CONSTRAINT) && !has(failure, SqlError.NO_PARTITION::is)
				&& !has(failure, SqlError.SEQUENCE_USED_UP::is) && !isLockConflict(failure);
	}

	/**
	 * Whether a statement has lost against another transaction: a deadlock, a
	 * serialization failure, a write conflict or a lock timeout.
	 * @param failure any exception
	 * @return whether locks are at fault
	 */
	public static boolean isLockConflict(Throwable failure) {
		return has(failure, SqlError.LOCK_CONFLICT::is) || has(failure, DatabaseFailures::isConflictWithoutSql);
	}

	private static boolean isConflictWithoutSql(Throwable failure) {
		if (DriverMethod.MONGODB_LABELS.ask(failure) instanceof Set<?> labels) {
			// After a commit with an unknown result, a retry could double the writes.
			return labels.contains("TransientTransactionError") && !labels.contains("UnknownTransactionCommitResult")
					&& !MONGODB_ABORTED.test(failure);
		}
		return DriverMethod.NEO4J_CODE.ask(failure) instanceof String code && NEO4J_CONFLICTS.contains(code);
	}

	/**
	 * Whether an optimistic lock has failed, and all transactions of the handler's call
	 * were rolled back.
	 * @param failure what the call has thrown
	 * @return whether the call can be repeated with the current version
	 */
	public static boolean isRolledBackStaleVersion(Throwable failure) {
		return has(failure, FailureNotes.Note.ROLLED_BACK::isOn);
	}

	/**
	 * Whether another transaction may be the cause. Unlike {@link #isLockConflict}, this
	 * includes failures that a retry does not always cure, such as a failed optimistic
	 * lock.
	 * @param failure any exception
	 * @return whether the failure may be a conflict, and so does not prove that the
	 * message is bad
	 */
	public static boolean mayBeConflict(Throwable failure) {
		return isLockConflict(failure) || has(failure, POSSIBLE_CONFLICT_TYPES);
	}

	/**
	 * Whether a failure is a lock conflict that Spring classifies as non-transient, which
	 * is Spring's default for every error that it does not know, or as a violation.
	 * @param type a class that the failure, or one of its causes, belongs to
	 * @param failure any exception
	 * @return whether the class says that a retry cannot help, although it may
	 */
	public static boolean isMisfiledConflict(Class<?> type, Throwable failure) {
		return MISFILED_TYPES.contains(type.getName()) && isLockConflict(failure);
	}

	/**
	 * Whether the database has rolled back, as after a deadlock.
	 * @param failure any exception
	 * @return whether the failure reports a rollback of the whole transaction
	 */
	public static boolean isRollback(Throwable failure) {
		return causes(failure).stream().filter(SQLException.class::isInstance).anyMatch(SqlError.ROLLED_BACK::is);
	}

	/**
	 * Tests a failure and its causes.
	 * @param failure any exception
	 * @param test tests a single exception, as {@link SqlError#is} does
	 * @return whether the failure or any cause passes the test
	 */
	public static boolean has(Throwable failure, Predicate<Throwable> test) {
		return causes(failure).stream().anyMatch(test);
	}

	/**
	 * Lists a failure and its causes, including chained SQL exceptions and the
	 * application's exception that a failed rollback has replaced.
	 * @param failure any exception
	 * @return the exceptions, outermost first
	 */
	public static List<Throwable> causes(Throwable failure) {
		List<Throwable> causes = new ArrayList<>(List.of(failure));
		for (int i = 0; i < causes.size() && i < MAX_CAUSES; i++) {
			Throwable cause = causes.get(i);
			Stream
				.of(cause.getCause(), (cause instanceof SQLException sql) ? sql.getNextException() : null,
						(TransactionSupport.PRESENT && cause instanceof TransactionSystemException system)
								? system.getApplicationException() : null)
				.filter(Objects::nonNull)
				.forEach(causes::add);
		}
		return causes;
	}

}
