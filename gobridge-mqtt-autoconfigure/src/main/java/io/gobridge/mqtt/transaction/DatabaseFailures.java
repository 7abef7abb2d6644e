package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionSystemException;

/**
 * Classifies database failures by cause chain and SQL state, whatever wraps them.
 */
public final class DatabaseFailures {

	/** Causes may be circular. */
	private static final int MAX_CAUSES = 50;

	/** By name, since their modules are optional. */
	private static final Set<String> NO_CONNECTION_TYPES = Set.of(
			"org.springframework.jdbc.CannotGetJdbcConnectionException",
			"org.springframework.transaction.CannotCreateTransactionException");

	private static final Set<String> RESOURCE_FAILURE_TYPES = Set.of(
			"org.springframework.dao.DataAccessResourceFailureException",
			"org.springframework.dao.RecoverableDataAccessException");

	/**
	 * PostgreSQL: shutdown, crash, starting up, idle session ended, too many connections.
	 */
	private static final Set<String> POSTGRESQL_STATES = Set.of("57P01", "57P02", "57P03", "57P05", "53300");

	/** H2: connection broken, database closed, shutdown. */
	private static final Set<String> H2_STATES = Set.of("90067", "90098", "90121");

	/** Hikari and Tomcat report a discarded connection without an SQL state. */
	private static final Set<String> POOL_MESSAGES = Set.of("Connection is closed",
			"Connection has already been closed.", "PooledConnection has already been closed.");

	private static final int MARIADB_CONNECTION_KILLED = 1927;

	private static final int MYSQL_PACKET_TOO_LARGE = 1153;

	private static final int MYSQL_OPTION_PREVENTS_STATEMENT = 1290;

	private static final int MYSQL_READ_ONLY_MODE = 1836;

	private static final String POSTGRESQL_DISK_FULL = "53100";

	/** A mistake of the application, although it extends one of the types above. */
	private static final String NO_NESTING_TYPE = "org.springframework.transaction.NestedTransactionNotSupportedException";

	private DatabaseFailures() {
	}

	/**
	 * Whether a connection was lost or refused, or the pool had none in time. Failures
	 * that the data or the statement cause, deadlocks and query timeouts do not count.
	 * @param failure any exception
	 * @return whether the same work can succeed once the database is back
	 */
	public static boolean isUnavailable(Throwable failure) {
		return isUnavailable(failure, Class::getName);
	}

	/**
	 * Whether a route should wait for the database. Beyond {@link #isUnavailable}, that
	 * holds for subclasses of Spring's exceptions and for a server that takes no writes.
	 * @param failure any exception
	 * @return whether the same work can succeed once the database is repaired
	 */
	public static boolean isOutage(Throwable failure) {
		return isUnavailable(failure, DatabaseFailures::nearestKnownType) || causes(failure).stream()
			.anyMatch((cause) -> cause instanceof SQLException sql && refusesWrites(sql));
	}

	private static String nearestKnownType(Class<?> type) {
		Class<?> parent = type.getSuperclass();
		return (parent == null || isUnavailableType(type) || type.getName().equals(NO_NESTING_TYPE)) ? type.getName()
				: nearestKnownType(parent);
	}

	/**
	 * Not state 25006: PostgreSQL reports a standby just like the application's own
	 * read-only transaction.
	 */
	private static boolean refusesWrites(SQLException failure) {
		if (!"HY000".equals(failure.getSQLState())) {
			return POSTGRESQL_DISK_FULL.equals(failure.getSQLState());
		}
		// Other options, such as secure-file-priv, have the same code.
		return failure.getErrorCode() == MYSQL_READ_ONLY_MODE
				|| (failure.getErrorCode() == MYSQL_OPTION_PREVENTS_STATEMENT
						&& String.valueOf(failure.getMessage()).contains("read-only"));
	}

	private static boolean isUnavailable(Throwable failure, Function<Class<?>, String> typeName) {
		if (isPacketTooLarge(failure)) {
			return false;
		}
		boolean resourceFailure = false;
		boolean otherState = false;
		for (Throwable cause : causes(failure)) {
			String type = typeName.apply(cause.getClass());
			if (NO_CONNECTION_TYPES.contains(type) && cause.getCause() != null) {
				return true;
			}
			if (cause instanceof SQLException sql) {
				if (isConnectionFailure(sql)) {
					return true;
				}
				otherState |= sql.getSQLState() != null;
			}
			resourceFailure |= RESOURCE_FAILURE_TYPES.contains(type);
		}
		return resourceFailure && !otherState;
	}

	/**
	 * Whether a class is one of Spring's exceptions for an unavailable database.
	 * @param type the class of an exception
	 * @return whether it is
	 */
	public static boolean isUnavailableType(Class<?> type) {
		return NO_CONNECTION_TYPES.contains(type.getName()) || RESOURCE_FAILURE_TYPES.contains(type.getName());
	}

	/**
	 * Whether a statement exceeded {@code max_allowed_packet}, which MySQL and MariaDB
	 * report like a lost connection.
	 * @param failure any exception
	 * @return whether the statement was too large
	 */
	public static boolean isPacketTooLarge(Throwable failure) {
		for (Throwable cause : causes(failure)) {
			String name = cause.getClass().getSimpleName();
			if (name.equals("PacketTooBigException") || name.equals("MaxAllowedPacketException")
					|| (cause instanceof SQLException sql && sql.getErrorCode() == MYSQL_PACKET_TOO_LARGE)) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Returns the SQL state of an exception, without looking at its causes.
	 * @param failure any exception
	 * @return the state, or {@code null} if it has none
	 */
	public static @Nullable String sqlState(Throwable failure) {
		return (failure instanceof SQLException sql) ? sql.getSQLState() : null;
	}

	/** SQL state class 40: the database has rolled back, as after a deadlock. */
	static boolean isRollback(Throwable failure) {
		return causes(failure).stream()
			.anyMatch(
					(cause) -> cause instanceof SQLException sql && String.valueOf(sql.getSQLState()).startsWith("40"));
	}

	private static boolean isConnectionFailure(SQLException failure) {
		String state = failure.getSQLState();
		if (state == null) {
			return failure instanceof SQLRecoverableException || failure instanceof SQLTransientConnectionException
					|| failure instanceof SQLNonTransientConnectionException
					|| POOL_MESSAGES.contains(String.valueOf(failure.getMessage()));
		}
		// 08P01 is a protocol violation, which a statement can cause.
		return (state.startsWith("08") && !state.equals("08P01")) || POSTGRESQL_STATES.contains(state)
				|| H2_STATES.contains(state)
				|| (state.equals("70100") && failure.getErrorCode() == MARIADB_CONNECTION_KILLED);
	}

	/**
	 * Lists a failure and all that led to it, including what a failed rollback replaced.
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
