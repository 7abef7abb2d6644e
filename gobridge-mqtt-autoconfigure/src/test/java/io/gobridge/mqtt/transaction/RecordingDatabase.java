package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;

import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * A fake data source that reports the given product, driver and version, accepts every
 * statement, and records the requests.
 */
final class RecordingDatabase extends AbstractDataSource {

	final List<String> requests = new ArrayList<>();

	private final String name;

	private final String driver;

	private final int major;

	private final int minor;

	RecordingDatabase(String name, String driver, int major, int minor) {
		this.name = name;
		this.driver = driver;
		this.major = major;
		this.minor = minor;
	}

	@Override
	public Connection getConnection() {
		this.requests.add("connect");
		return fake(Connection.class, null, "");
	}

	@Override
	public Connection getConnection(String username, String password) {
		return getConnection();
	}

	/**
	 * Creates a proxy for a JDBC interface, such as a statement or result set.
	 * @param owner the proxy's connection, or {@code null} if the proxy is itself a
	 * connection
	 * @param sql the statement from which the proxy results
	 */
	private <T> T fake(Class<T> type, Object owner, String sql) {
		// Queries of our tables return no row. Counts and queries of server settings
		// return one.
		int[] rows = { (sql.contains("GOBRIDGE_") && !sql.startsWith("SELECT COUNT")) ? 0 : 1 };
		return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { type },
				(proxy, method, arguments) -> method.getName().equals("next") ? (Object) (rows[0]-- > 0)
						: answer(proxy, (owner != null) ? owner : proxy, sql, method, arguments)));
	}

	private Object answer(Object proxy, Object connection, String earlier, Method method, Object[] arguments) {
		String call = method.getName();
		String sql = earlier;
		if (call.matches("execute.*|prepareStatement") && arguments != null) {
			sql = (String) arguments[0];
			this.requests.add(sql);
		}
		else if (call.matches("[gs]etTransactionIsolation|setSavepoint|getSchema")
				|| (call.equals("setQueryTimeout") && arguments[0].equals(3))) {
			this.requests.add(call);
		}
		return switch (call) {
			case "getDatabaseProductName" -> this.name;
			case "getDriverName" -> this.driver;
			case "getDatabaseMajorVersion" -> this.major;
			case "getDatabaseMinorVersion" -> this.minor;
			case "getTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
			case "getConnection", "unwrap" -> connection;
			case "getAutoCommit" -> true;
			case "executeUpdate", "getUpdateCount", "getColumnCount" -> 1;
			case "getString" -> "UTF8";
			case "equals" -> proxy == arguments[0];
			case "hashCode" -> System.identityHashCode(proxy);
			default -> nothing(method.getReturnType(), connection, sql);
		};
	}

	private Object nothing(Class<?> type, Object connection, String sql) {
		if (type.isInterface()) {
			return fake(type, connection, sql);
		}
		return (type == boolean.class) ? (Object) false
				: (type == int.class) ? (Object) 0 : (type == long.class) ? (Object) 0L : null;
	}

}
