package io.gobridge.mqtt.harness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Wraps a data source to refuse or count requests for a connection. */
public final class DataSources {

	private DataSources() {
	}

	public static DataSource refusingWhile(DataSource database, BooleanSupplier down) {
		return new DelegatingDataSource(database) {
			@Override
			public Connection getConnection() throws SQLException {
				if (down.getAsBoolean()) {
					throw new SQLException("Connection refused", "08001");
				}
				return super.getConnection();
			}
		};
	}

	public static DataSource counting(DataSource database, AtomicInteger requests) {
		return new DelegatingDataSource(database) {
			@Override
			public Connection getConnection() throws SQLException {
				requests.incrementAndGet();
				return super.getConnection();
			}
		};
	}

}
