package io.gobridge.mqtt.transaction;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.core.NativeDetector;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Wraps a transaction's connection and its statements, and records their use in a
 * {@link StatementLog}. It passes each call on unchanged, and opens no lazy connection.
 */
final class JdbcWatcher implements InvocationHandler {

	private static final List<Class<?>> WATCHED = List.of(Connection.class, Statement.class, PreparedStatement.class,
			CallableStatement.class, DatabaseMetaData.class, ResultSet.class);

	/** Neither Spring nor Hibernate has a public way to wrap an open connection. */
	private static final Method SET_CONNECTION = Objects
		.requireNonNull(ReflectionUtils.findMethod(ConnectionHolder.class, "setConnection", Connection.class));

	private static final String HIBERNATE_CONNECTION = "physicalConnection";

	/**
	 * A wrapper has the interfaces of its target, so that an application's casts work.
	 */
	private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {

		@Override
		protected Class<?>[] computeValue(Class<?> type) {
			return Stream
				.concat(WATCHED.stream().filter((each) -> each.isAssignableFrom(type)),
						ClassUtils.getAllInterfacesForClassAsSet(type, type.getClassLoader()).stream())
				.filter((each) -> Modifier.isPublic(each.getModifiers()) && !each.isSealed())
				.distinct()
				.toArray(Class<?>[]::new);
		}

	};

	static {
		ReflectionUtils.makeAccessible(SET_CONNECTION);
	}

	private final Object target;

	private final StatementLog log;

	/** The wrapper of the connection, or {@code null} if this is it. */
	private final @Nullable Object connection;

	/** The SQL of a prepared statement. */
	private final @Nullable String sql;

	private JdbcWatcher(Object target, StatementLog log, @Nullable Object connection, @Nullable String sql) {
		this.target = target;
		this.log = log;
		this.connection = connection;
		this.sql = sql;
	}

	/**
	 * Makes a transaction that has just begun use a wrapper of its connection.
	 * @return whether all its statements pass the wrapper, which those of a JPA provider
	 * other than Hibernate do not
	 */
	static boolean install(ConnectionHolder holder, StatementLog log) {
		Connection current = holder.getConnection();
		Object wrapper = new JdbcWatcher(bypass(current), log, null, null).proxy(Connection.class);
		boolean jdbc = holder.getConnectionHandle() instanceof SimpleConnectionHandle;
		if (!jdbc && replaceInHibernate(current, wrapper)) {
			// The holder forgets the connection, and so asks Hibernate again.
			holder.requested();
			holder.released();
			return true;
		}
		ReflectionUtils.invokeMethod(SET_CONNECTION, holder, wrapper);
		return jdbc;
	}

	private static boolean replaceInHibernate(Connection current, Object wrapper) {
		for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
			Object logical = DriverMethod.HIBERNATE_CONNECTION
				.ask(DriverMethod.HIBERNATE_COORDINATOR.ask(DriverMethod.ENTITY_MANAGER.ask(resource)));
			Field field = (logical != null) ? ReflectionUtils.findField(logical.getClass(), HIBERNATE_CONNECTION)
					: null;
			if (field != null && field.trySetAccessible() && ReflectionUtils.getField(field, logical) == current) {
				ReflectionUtils.setField(field, logical, wrapper);
				return true;
			}
		}
		return false;
	}

	/** Returns the connection without its wrapper, for the engine's own questions. */
	static Connection bypass(Connection connection) {
		return (Proxy.isProxyClass(connection.getClass())
				&& Proxy.getInvocationHandler(connection) instanceof JdbcWatcher watcher) ? (Connection) watcher.target
						: connection;
	}

	private Object proxy(Class<?> type) {
		Class<?> actual = this.target.getClass();
		return Proxy.newProxyInstance(actual.getClassLoader(),
				NativeDetector.inNativeImage() ? new Class<?>[] { type } : INTERFACES.get(actual), this);
	}

	@Override
	public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
		String text = (arguments != null && arguments[0] instanceof String first) ? first : this.sql;
		switch (method.getName()) {
			case "equals" -> {
				// Spring closes a connection that does not equal its transaction's.
				return proxy == arguments[0] || this.target.equals(arguments[0]);
			}
			case "execute", "executeQuery", "executeUpdate", "executeLargeUpdate", "addBatch" ->
				this.log.attempted(text);
			// What the application does with the driver's own objects stays unseen.
			case "unwrap", "getCopyAPI", "getLargeObjectAPI", "insertRow", "updateRow", "deleteRow" ->
				this.log.attempted(null);
			case "commit" -> this.log.commits();
			default -> {
			}
		}
		Object result;
		try {
			result = method.invoke(this.target, arguments);
		}
		catch (InvocationTargetException ex) {
			if (ex.getTargetException() instanceof SQLException error) {
				this.log.failed(error);
			}
			throw ex.getTargetException();
		}
		return (result != null && WATCHED.contains(method.getReturnType()))
				? watch(result, method.getReturnType(), Objects.requireNonNullElse(this.connection, proxy), text)
				: result;
	}

	private Object watch(Object result, Class<?> type, Object connection, @Nullable String sql) throws SQLException {
		if (type == Connection.class) {
			if (connection.equals(result)) {
				return connection;
			}
			// Another proxy lets its statements name the connection behind it.
			this.log.attempted(null);
			return result;
		}
		// Wrapping every result set would slow each read. Only one that streams or can be
		// updated still talks to the database.
		if (type == ResultSet.class && !(this.target instanceof Statement statement && (statement.getFetchSize() != 0
				|| statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE))) {
			return result;
		}
		return new JdbcWatcher(result, this.log, connection, sql).proxy(type);
	}

	static void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
		WATCHED.forEach(hints.proxies()::registerJdkProxy);
		hints.reflection()
			.registerType(ConnectionHolder.class,
					(hint) -> hint.withMethod(SET_CONNECTION.getName(), List.of(TypeReference.of(Connection.class)),
							ExecutableMode.INVOKE))
			.registerTypeIfPresent(classLoader, "org.hibernate.resource.jdbc.internal.LogicalConnectionManagedImpl",
					(hint) -> hint.withField(HIBERNATE_CONNECTION));
	}

}
