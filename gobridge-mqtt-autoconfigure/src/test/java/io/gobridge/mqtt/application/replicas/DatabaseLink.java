package io.gobridge.mqtt.application.replicas;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

/** The data source of one replica, which a test can cut off from the database. */
final class DatabaseLink extends AbstractDriverBasedDataSource {

	private final DataSource database;

	private volatile boolean cut;

	private volatile boolean renewalsCut;

	DatabaseLink(DataSource database) {
		this.database = database;
	}

	void cut(boolean cut) {
		this.cut = cut;
	}

	/**
	 * Cuts off only the thread that renews the lease. This simulates a process that has
	 * woken from a freeze, before that thread has run again.
	 */
	void cutRenewals() {
		this.renewalsCut = true;
	}

	@Override
	protected Connection getConnectionFromDriver(Properties properties) throws SQLException {
		check();
		Connection connection = this.database.getConnection();
		return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Connection.class },
				(proxy, method, arguments) -> {
					if (method.getName().endsWith("Statement") || method.getName().equals("commit")) {
						check();
					}
					try {
						return method.invoke(connection, arguments);
					}
					catch (InvocationTargetException ex) {
						throw ex.getCause();
					}
				});
	}

	private void check() throws SQLException {
		if (this.cut || (this.renewalsCut && Thread.currentThread().getName().equals("gobridge-mqtt-lease"))) {
			throw new SQLException("The link is cut", "08006");
		}
	}

}
