package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;

/**
 * Methods of database drivers and of Hibernate that JDBC and R2DBC lack. They are called
 * by reflection, since none of these is a dependency.
 */
enum DriverMethod {

	POSTGRESQL_TRANSACTION_STATE("org.postgresql.core.BaseConnection", "getTransactionState"),

	POSTGRESQL_EXECUTOR("org.postgresql.core.BaseConnection", "getQueryExecutor"),

	/**
	 * Cancels the running statement. Unlike the connection's {@code cancelQuery}, this
	 * works after the connection is closed.
	 */
	POSTGRESQL_CANCEL("org.postgresql.core.QueryExecutor", "sendQueryCancel"),

	POSTGRESQL_ERROR("org.postgresql.util.PSQLException", "getServerErrorMessage"),

	POSTGRESQL_WARNING("org.postgresql.util.PSQLWarning", "getServerErrorMessage"),

	POSTGRESQL_ROUTINE("org.postgresql.util.ServerErrorMessage", "getRoutine"),

	R2DBC_ERROR("io.r2dbc.postgresql.api.PostgresqlException", "getErrorDetails"),

	R2DBC_ROUTINE("io.r2dbc.postgresql.api.ErrorDetails", "getRoutine"),

	MARIADB_CANCEL("org.mariadb.jdbc.Connection", "cancelCurrentQuery"),

	MONGODB_LABELS("com.mongodb.MongoException", "getErrorLabels"),

	MONGODB_CODE("com.mongodb.MongoException", "getCode"),

	NEO4J_CODE("org.neo4j.driver.exceptions.Neo4jException", "code"),

	ENTITY_MANAGER("org.springframework.orm.jpa.EntityManagerHolder", "getEntityManager"),

	HIBERNATE_COORDINATOR("org.hibernate.engine.spi.SharedSessionContractImplementor", "getJdbcCoordinator"),

	HIBERNATE_CONNECTION("org.hibernate.engine.jdbc.spi.JdbcCoordinator", "getLogicalConnection");

	private final String typeName;

	private final String methodName;

	private final @Nullable Method method;

	DriverMethod(String typeName, String methodName) {
		this.typeName = typeName;
		this.methodName = methodName;
		this.method = find(typeName, methodName);
	}

	private static @Nullable Method find(String typeName, String methodName) {
		try {
			return Class.forName(typeName, false, DriverMethod.class.getClassLoader()).getMethod(methodName);
		}
		catch (ReflectiveOperationException | LinkageError ex) {
			return null;
		}
	}

	/**
	 * Returns the driver's own connection behind any proxies, or {@code null} if that
	 * connection does not have this method.
	 */
	@Nullable Object unwrap(Connection watched) throws SQLException {
		Connection connection = AbortedTransactions.JDBC_PRESENT ? JdbcWatcher.bypass(watched) : watched;
		return (this.method != null && connection.isWrapperFor(this.method.getDeclaringClass()))
				? connection.unwrap(this.method.getDeclaringClass()) : null;
	}

	/** Calls the method on the driver's own connection. */
	@Nullable Object callOn(Connection connection) throws SQLException {
		return call(unwrap(connection));
	}

	/** Returns the result, or {@code null} if the target lacks this method. */
	@Nullable Object call(@Nullable Object target) throws SQLException {
		try {
			return (this.method != null && this.method.getDeclaringClass().isInstance(target))
					? this.method.invoke(target) : null;
		}
		catch (ReflectiveOperationException ex) {
			throw new SQLException("The driver's " + this.methodName + " has failed", ex);
		}
	}

	/** Calls a getter. Returns {@code null} if the target lacks it, or the call fails. */
	@Nullable Object ask(@Nullable Object target) {
		try {
			return call(target);
		}
		catch (SQLException ex) {
			return null;
		}
	}

	/** Registers all methods for a native image. */
	static void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		for (DriverMethod each : values()) {
			hints.reflection()
				.registerTypeIfPresent(classLoader, each.typeName,
						(hint) -> hint.withMethod(each.methodName, List.of(), ExecutableMode.INVOKE));
		}
	}

}
