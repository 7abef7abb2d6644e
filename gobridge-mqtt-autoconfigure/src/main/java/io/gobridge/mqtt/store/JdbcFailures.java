package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.StoreException.Kind;
import io.gobridge.mqtt.transaction.Database;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.ReadOnlyConnections;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.core.NestedRuntimeException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Explains a failure of the database. Databases put the values that they reject into
 * their messages, so those messages are left out.
 */
public final class JdbcFailures {

	/** String data, right truncation. */
	private static final String DATA_TRUNCATED = "22001";

	/** The rest of a URL from its properties on, which MySQL also takes with a host. */
	private static final Pattern PROPERTIES = Pattern
		.compile("(?is)(?:[?;]|[(,:]\\s*(?:user|\\w*password\\d?)\\s*=).*");

	/** All between the driver's name and the last "@". */
	private static final Pattern USER_INFO = Pattern.compile("(?s)^([^/@]*//|jdbc:oracle:\\w+:).*@");

	private final DataSource dataSource;

	private final ReadOnlyConnections readOnly;

	private volatile @Nullable String url;

	private volatile String schemaAdvice = "";

	JdbcFailures(DataSource dataSource) {
		this.dataSource = dataSource;
		this.readOnly = new ReadOnlyConnections(() -> List.of(dataSource), SessionClock.SYSTEM);
	}

	void connected(Connection connection) throws SQLException {
		this.url = connection.getMetaData().getURL();
		this.schemaAdvice = schemaAdvice(connection);
	}

	/**
	 * Says where a connection looks for tables, to precede the advice to create them.
	 * @return sentences that end with a space, or nothing if the driver does not tell
	 */
	public static String schemaAdvice(Connection connection) {
		try {
			// MySQL and MariaDB report their schema as the catalog.
			String schema = connection.getMetaData().supportsSchemasInTableDefinitions() ? connection.getSchema()
					: connection.getCatalog();
			return "The connection looks for tables in "
					+ ((schema != null) ? "the schema '" + schema + "'" : "no schema that it may use")
					+ ". If they are in another, such as Flyway's default-schema, name that one in the JDBC URL. ";
		}
		catch (SQLException | RuntimeException | AbstractMethodError ex) {
			return "";
		}
	}

	StoreException of(NestedRuntimeException ex) {
		SQLException sql = sqlException(ex);
		String state = (sql != null) ? " (SQLState " + sql.getSQLState() + ", " + sql.getErrorCode() + ")" : "";
		if (isBadStatement(ex)) {
			return failure(Kind.UNAVAILABLE, "refused a statement" + state + ((sql != null) ? JdbcRefusal
				.explain(sql) : ""), this.schemaAdvice
						+ "If tables or columns are missing, set gobridge.mqtt.jdbc.initialize-schema=always, or run "
						+ "the scripts in io/gobridge/mqtt/store/jdbc/migration in order. "
						+ "Otherwise check the user's privileges, and that the database is " + Database.names("or")
						+ ".",
					ex);
		}
		if (isTooLarge(ex, sql)) {
			return failure(Kind.TOO_LARGE, "does not accept that much at once" + state,
					"Raise the limit of the database, max_allowed_packet for example, or compare the tables with the "
							+ "scripts in io/gobridge/mqtt/store/jdbc/migration.",
					null);
		}
		if (ex instanceof DataIntegrityViolationException || SqlError.CHECK_VIOLATED.is(sql)) {
			return failure(Kind.REFUSED, "refused the data" + state,
					"Compare the tables with the scripts in io/gobridge/mqtt/store/jdbc/migration.", null);
		}
		if (DatabaseFailures.isReadOnly(ex)) {
			if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
				this.readOnly.accept(ex);
			}
			return failure(Kind.UNAVAILABLE, "takes no changes in a read-only transaction" + state,
					"Remove readOnly = true from the transaction, or connect to a database that is not a replica. "
							+ ReadOnlyConnections.REMEDY,
					ex);
		}
		if (DatabaseFailures.isFull(ex)) {
			return failure(Kind.UNAVAILABLE, "has no space left" + state,
					"Free space in the database, or add some; no restart is needed.", ex);
		}
		JdbcRefusal refusal = (sql != null) ? JdbcRefusal.of(sql) : null;
		return failure(Kind.UNAVAILABLE,
				"failed: " + ClassNames.ofInstance(ex) + state + ((sql != null) ? JdbcRefusal.explain(sql) : ""),
				(refusal != null) ? refusal.remedy() : "Check that the database can be reached; no restart is needed.",
				ex);
	}

	/**
	 * Whether a value is too long for its column, or a statement too long for the
	 * connection.
	 */
	private static boolean isTooLarge(Throwable ex, @Nullable SQLException sql) {
		return (sql != null && DATA_TRUNCATED.equals(sql.getSQLState())) || DatabaseFailures.isPacketTooLarge(ex);
	}

	StoreException rejected(RuntimeException ex) {
		return new StoreException(Kind.CLOSED, location(), "accepts no more operations",
				"It is open as long as the application context.", ex);
	}

	private StoreException failure(Kind kind, String problem, String remedy, @Nullable Throwable cause) {
		return new StoreException(kind, location(), problem, remedy, cause);
	}

	/**
	 * Whether a statement does not fit the schema or the user's privileges. Spring also
	 * takes an exceeded limit of MariaDB for that.
	 */
	public static boolean isBadStatement(@Nullable Throwable ex) {
		SQLException sql = (ex instanceof BadSqlGrammarException) ? sqlException(ex) : null;
		return sql != null && JdbcRefusal.of(sql) == null;
	}

	/**
	 * Whether a failure is about a table that does not exist, or that the user may not
	 * use. A refused connection or an exceeded limit says nothing about any table.
	 */
	public static boolean isMissingOrForbidden(SQLException failure) {
		return SqlError.MISSING_OR_FORBIDDEN.is(failure) && JdbcRefusal.of(failure) == null;
	}

	/** The outermost one among the causes, marked if it has come from connecting. */
	public static @Nullable SQLException sqlException(Throwable ex) {
		boolean connecting = false;
		for (Throwable cause = ex; cause != null; cause = cause.getCause()) {
			if (cause instanceof SQLException sql) {
				return connecting ? JdbcRefusal.whileConnecting(sql) : sql;
			}
			connecting |= cause instanceof CannotGetJdbcConnectionException
					|| cause instanceof CannotCreateTransactionException;
		}
		return null;
	}

	/**
	 * The URL without anything that may be secret.
	 */
	private String location() {
		String known = (this.url != null) ? this.url : configuredUrl();
		return (known != null) ? USER_INFO.matcher(PROPERTIES.matcher(known).replaceFirst("")).replaceFirst("$1")
				: "of the " + ClassNames.ofInstance(this.dataSource);
	}

	private @Nullable String configuredUrl() {
		BeanWrapper bean = PropertyAccessorFactory.forBeanPropertyAccess(this.dataSource);
		return (PoolSettings.read(bean, "jdbcUrl", "url") instanceof String configured) ? configured : null;
	}

}
