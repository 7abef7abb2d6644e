package io.gobridge.mqtt.autoconfigure.stores;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfigMXBean;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.store.ConnectTimeout;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.transaction.RoutingTargets;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.UserCredentialsDataSourceAdapter;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/**
 * Connects like another {@link DataSource}, but bypasses that data source's pool. A
 * replica uses this class to store incoming messages and to renew its lease. That work
 * thus continues while handlers hold all pooled connections. After an outage, it also
 * resumes without the growing delays with which a pool reconnects.
 */
public final class UnpooledDataSource extends AbstractDataSource {

	private static final int NETWORK_TIMEOUT_MILLIS = 30_000;

	private static final Set<String> OF_DRIVERS = Set.of("org.postgresql.ds.PGSimpleDataSource",
			"org.mariadb.jdbc.MariaDbDataSource", "com.mysql.cj.jdbc.MysqlDataSource", "org.h2.jdbcx.JdbcDataSource");

	private final Connector connector;

	private final Preparation preparation;

	private UnpooledDataSource(Connector connector, Preparation preparation) {
		this.connector = connector;
		this.preparation = preparation;
	}

	/**
	 * Derives an unpooled data source from the original, without opening a connection.
	 * @param whenConnected runs before each new connection is used
	 * @return {@code null} if it is unknown how the original connects
	 */
	public static @Nullable DataSource of(DataSource original, Runnable whenConnected) {
		Connector connector = connector(original);
		return (connector == null) ? null : new UnpooledDataSource(connector, (connection) -> {
			connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
			whenConnected.run();
		});
	}

	/**
	 * Derives a data source that reaches the database while blocked statements hold all
	 * connections of a pool. If the pool's driver settings have a network timeout, the
	 * new connections keep it. Opening a connection triggers no schema migration, since a
	 * migration would need a pooled connection. Returns {@code null} if it is unknown how
	 * the pool connects.
	 */
	static @Nullable DataSource bypassing(DataSource pool) {
		DataSource target = selectedBehind(pool);
		Connector connector = (target != null) ? connector(target) : null;
		return (connector == null) ? null : new UnpooledDataSource(connector, (connection) -> {
			if (connection.getNetworkTimeout() == 0) {
				connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
			}
		});
	}

	/**
	 * Unwraps delegating and routing data sources, and returns the data source that the
	 * calling thread would use.
	 */
	private static @Nullable DataSource selectedBehind(@Nullable DataSource source) {
		if (source instanceof DelegatingDataSource proxy && !(source instanceof UserCredentialsDataSourceAdapter)) {
			return selectedBehind(proxy.getTargetDataSource());
		}
		if (source instanceof AbstractRoutingDataSource router) {
			try {
				return selectedBehind(RoutingTargets.selectedBy(router));
			}
			catch (RuntimeException ex) {
				// A routing data source may throw if the calling thread has selected no
				// tenant.
				return selectedBehind(router.getResolvedDefaultDataSource());
			}
		}
		return source;
	}

	private static @Nullable Connector connector(DataSource source) {
		if (source instanceof SharedConnections shared) {
			return connector(shared.source());
		}
		if (source instanceof UnpooledDataSource unpooled) {
			return unpooled.connector;
		}
		if (source instanceof AbstractRoutingDataSource || source instanceof SingleConnectionDataSource) {
			return null;
		}
		if (source instanceof DelegatingDataSource proxy && !(source instanceof UserCredentialsDataSourceAdapter)) {
			return (proxy.getTargetDataSource() != null) ? connector(proxy.getTargetDataSource()) : null;
		}
		if (source instanceof AbstractDriverBasedDataSource || source instanceof EmbeddedDatabase
				|| isOfDriver(source)) {
			return source::getConnection;
		}
		ClassLoader loader = UnpooledDataSource.class.getClassLoader();
		if (source instanceof DelegatingDataSource
				|| !ClassUtils.isPresent("org.springframework.boot.jdbc.DataSourceBuilder", loader)) {
			return null;
		}
		Connector hikari = ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", loader) ? Hikari.connector(source)
				: null;
		return (hikari != null) ? hikari : derived(source);
	}

	/**
	 * Whether this is the plain data source of a supported driver, which has no pool to
	 * bypass.
	 */
	private static boolean isOfDriver(DataSource source) {
		return Stream.<Class<?>>iterate(source.getClass(), Objects::nonNull, Class::getSuperclass)
			.anyMatch((type) -> OF_DRIVERS.contains(type.getName()));
	}

	private static @Nullable Connector derived(DataSource source) {
		try {
			SimpleDriverDataSource copy = DataSourceBuilder.derivedFrom(source)
				.type(SimpleDriverDataSource.class)
				.build();
			String url = copy.getUrl();
			if (url == null || copy.getDriver() == null) {
				return null;
			}
			copy.setUrl(CancelTimeout.addTo(url, Map.of()));
			return copy::getConnection;
		}
		catch (RuntimeException ex) {
			// The data source does not expose its URL or its credentials.
			return null;
		}
	}

	@Override
	public Connection getConnection() throws SQLException {
		return prepared(ConnectTimeout.open(this.connector::connect), this.preparation);
	}

	private static Connection prepared(Connection connection, Preparation preparation) throws SQLException {
		try {
			preparation.apply(connection);
			return connection;
		}
		catch (SQLException | RuntimeException ex) {
			JdbcUtils.closeConnection(connection);
			throw ex;
		}
	}

	@Override
	public Connection getConnection(String username, String password) throws SQLException {
		throw new SQLFeatureNotSupportedException("The credentials are those of the original DataSource");
	}

	private interface Preparation {

		void apply(Connection connection) throws SQLException;

	}

	private interface Connector {

		Connection connect() throws SQLException;

	}

	/**
	 * Connects with the settings of a HikariCP pool. The settings are read again for each
	 * connection, since credentials may rotate.
	 */
	private record Hikari(HikariDataSource pool) implements Connector {

		static @Nullable Connector connector(DataSource source) {
			HikariDataSource pool = DataSourceUnwrapper.unwrap(source, HikariConfigMXBean.class,
					HikariDataSource.class);
			return (pool != null && (pool.getJdbcUrl() != null || pool.getDataSource() != null)) ? new Hikari(pool)
					: null;
		}

		@Override
		public Connection connect() throws SQLException {
			Properties properties = this.pool.getDataSourceProperties();
			DataSource driver = (this.pool.getDataSource() != null) ? this.pool.getDataSource()
					: new DriverDataSource(CancelTimeout.addTo(this.pool.getJdbcUrl(), properties),
							this.pool.getDriverClassName(), properties, null, null);
			Credentials credentials = (this.pool.getCredentialsProvider() != null)
					? this.pool.getCredentialsProvider().getCredentials() : this.pool.getCredentials();
			Connection connection = (credentials.getUsername() != null)
					? driver.getConnection(credentials.getUsername(), credentials.getPassword())
					: driver.getConnection();
			return prepared(connection, this::prepare);
		}

		/**
		 * Applies the pool's catalog, schema and init SQL, since they determine which
		 * tables the connection sees.
		 */
		private void prepare(Connection connection) throws SQLException {
			if (this.pool.getCatalog() != null) {
				connection.setCatalog(this.pool.getCatalog());
			}
			if (this.pool.getSchema() != null) {
				connection.setSchema(this.pool.getSchema());
			}
			if (this.pool.getConnectionInitSql() != null) {
				JdbcStatements.execute(connection, this.pool.getConnectionInitSql());
			}
		}

	}

}
