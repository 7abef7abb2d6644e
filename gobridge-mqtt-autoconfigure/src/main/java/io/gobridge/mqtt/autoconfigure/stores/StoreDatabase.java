package io.gobridge.mqtt.autoconfigure.stores;

import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.properties.JdbcProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.util.StringUtils;

/**
 * The database for the starter's inboxes, leader leases, subscription ledger and dead
 * letters. It is the database that {@code jdbc.url} names, or else the application's
 * database. It is not exposed as a {@link DataSource} bean, because such a bean would
 * replace the application's auto-configured data source.
 */
public final class StoreDatabase implements AutoCloseable {

	private final DataSource dataSource;

	private final boolean separate;

	private StoreDatabase(DataSource dataSource, boolean separate) {
		this.dataSource = dataSource;
		this.separate = separate;
	}

	/**
	 * Chooses the database from the sessions' properties, without opening a connection.
	 * @param sessions the JDBC properties of the sessions that use the database, by
	 * session name
	 * @param application the application's DataSource, if it has exactly one
	 */
	public static StoreDatabase of(Map<String, JdbcProperties> sessions, @Nullable DataSource application) {
		Map.Entry<String, JdbcProperties> first = sessions.entrySet().stream().findFirst().orElse(null);
		String prefix = SessionSettings.prefix((first != null) ? first.getKey() : MqttSessionNames.DEFAULT);
		JdbcProperties keys = (first != null) ? first.getValue() : new JdbcProperties();
		sessions.forEach((session, own) -> {
			if (!Objects.equals(own.getUrl(), keys.getUrl())
					|| !Objects.equals(own.getUsername(), keys.getUsername())) {
				throw new MqttConfigurationException(SessionSettings.prefix(session) + "jdbc.url",
						"names another database or user than " + prefix
								+ "jdbc.url, but the sessions share their tables",
						"Set gobridge.mqtt.jdbc.url and its credentials once, for all sessions.");
			}
		});
		if (keys.getUrl() != null && keys.getUrl().isBlank()) {
			// Do not treat empty as unset: falling back to the application's database
			// would silently switch to another inbox.
			throw new MqttConfigurationException(prefix + "jdbc.url", "is empty",
					"Set it, or remove it to use the application's DataSource.");
		}
		if (keys.getUrl() != null) {
			return new StoreDatabase(pool(keys.getUrl(), keys, prefix), true);
		}
		if (StringUtils.hasLength(keys.getUsername()) || StringUtils.hasLength(keys.getPassword())) {
			throw new MqttConfigurationException(prefix + "jdbc.url",
					"is missing beside jdbc.username or jdbc.password",
					"Set it, or remove those two to use the application's DataSource.");
		}
		if (application == null) {
			throw new MqttConfigurationException(prefix + "jdbc.url",
					"is missing, and there is no DataSource to be used", "Set it, or configure spring.datasource.url.");
		}
		return new StoreDatabase(application, false);
	}

	private static DataSource pool(String url, JdbcProperties keys, String prefix) {
		try {
			DataSource pool = DataSourceBuilder.create()
				.url(CancelTimeout.addTo(url, Map.of()))
				.username(keys.getUsername())
				.password(keys.getPassword())
				.build();
			// The pool need not keep idle connections. The inbox and the lease, which use
			// the database constantly, have connections outside the pool.
			BeanWrapper settings = PropertyAccessorFactory.forBeanPropertyAccess(pool);
			Map.of("minimumIdle", 0, "poolName", "gobridge-mqtt").forEach((name, value) -> {
				if (settings.isWritableProperty(name)) {
					settings.setPropertyValue(name, value);
				}
			});
			return pool;
		}
		catch (RuntimeException | LinkageError ex) {
			// Leave out the URL and the cause, since both may contain a password.
			throw new MqttConfigurationException(prefix + "jdbc.url",
					"cannot be used (" + ClassNames.ofInstance(ex) + ")",
					"Set a URL such as jdbc:postgresql://host/database?socketTimeout=30, and add its driver and "
							+ "spring-boot-starter-jdbc.");
		}
	}

	public DataSource dataSource() {
		return this.dataSource;
	}

	/**
	 * Whether this is the database of {@code jdbc.url} rather than the application's
	 * {@link DataSource}.
	 */
	public boolean isSeparate() {
		return this.separate;
	}

	@Override
	public void close() throws IOException {
		if (this.separate && this.dataSource instanceof Closeable pool) {
			pool.close();
		}
	}

}
