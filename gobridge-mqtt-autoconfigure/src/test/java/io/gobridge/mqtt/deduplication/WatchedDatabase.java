package io.gobridge.mqtt.deduplication;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * A data source that counts transactions and look-ups of de-duplication keys, and can
 * refuse DELETE statements.
 */
final class WatchedDatabase extends DelegatingDataSource {

	private final List<String> calls = new CopyOnWriteArrayList<>();

	private volatile boolean deletes = true;

	WatchedDatabase(DataSource database) {
		super(database);
	}

	void refuseDeletes() {
		this.deletes = false;
	}

	void reset() {
		this.calls.clear();
	}

	long transactions() {
		return this.calls.stream().filter((call) -> call.equals("commit") || call.equals("rollback")).count();
	}

	/**
	 * Counts the key look-ups before the first INSERT. This leaves out the similar query
	 * that checks the keys before the commit.
	 */
	long lookUps() {
		return this.calls.stream()
			.takeWhile((call) -> !call.startsWith("INSERT"))
			.filter((call) -> call.contains("SELECT KEY_DIGEST, PAYLOAD_DIGEST"))
			.count();
	}

	@Override
	public Connection getConnection() throws SQLException {
		return watched(Connection.class, super.getConnection());
	}

	/**
	 * Wraps a connection or statement in a proxy that records its calls and their SQL.
	 */
	private <T> T watched(Class<T> type, T target) {
		return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { type },
				(proxy, method, arguments) -> {
					boolean hasSql = List.of("prepareStatement", "executeQuery").contains(method.getName());
					String call = hasSql ? (String) arguments[0] : method.getName();
					if (!this.deletes && call.startsWith("DELETE")) {
						throw new SQLException("permission denied", "42501");
					}
					this.calls.add(call);
					try {
						Object result = call.equals("equals") ? proxy == arguments[0]
								: method.invoke(target, arguments);
						return call.equals("createStatement") ? watched(Statement.class, (Statement) result) : result;
					}
					catch (InvocationTargetException ex) {
						throw ex.getCause();
					}
				}));
	}

}
