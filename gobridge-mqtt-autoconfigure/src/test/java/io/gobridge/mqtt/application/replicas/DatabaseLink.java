package io.gobridge.mqtt.application.replicas;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

/** One replica's way to a database, which a test can cut. */
final class DatabaseLink extends AbstractDriverBasedDataSource {

	private final DataSource database;

	private volatile boolean cut;

	DatabaseLink(DataSource database) {
		this.database = database;
	}

	void cut(boolean cut) {
		this.cut = cut;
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
		if (this.cut) {
			throw new SQLException("The link is cut", "08006");
		}
	}

}
