package io.gobridge.mqtt.autoconfigure.stores;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

import static io.gobridge.mqtt.store.PoolSettings.read;

/**
 * The socket timeout setting of each supported JDBC driver. The methods detect a missing
 * timeout in a URL or in a pool's settings, without connecting.
 */
public enum SocketTimeout {

	/**
	 * PostgreSQL. A URL with {@code service=} counts as having a timeout, since the
	 * service file may set it.
	 */
	POSTGRESQL("jdbc:postgresql:", "socketTimeout=0*[1-9]|service=", "socketTimeout=30 (seconds)"),

	MARIADB("jdbc:mariadb:", "(?i)socketTimeout=0*[1-9]", "socketTimeout=30000 (milliseconds)"),

	MYSQL("jdbc:mysql", "(?i)socketTimeout=0*[1-9]", "socketTimeout=30000 (milliseconds)");

	/**
	 * The bean properties that may contain a socket timeout. HikariCP, Tomcat, Druid,
	 * c3p0 and Spring keep their driver settings in these properties. A driver's own data
	 * source has the property {@code socketTimeout}.
	 */
	private static final List<String> DRIVER_SETTINGS = List.of("dataSourceProperties", "dbProperties",
			"connectProperties", "properties", "connectionProperties", "socketTimeout");

	private final String scheme;

	private final Pattern setting;

	private final String example;

	SocketTimeout(String scheme, String setting, String example) {
		this.scheme = scheme;
		this.setting = Pattern.compile("(?<!\\w)(" + setting + ")");
		this.example = example;
	}

	/** Returns an example of the URL parameter, with its unit. */
	public String example() {
		return this.example;
	}

	/**
	 * Returns the constant for the URL's driver if the URL sets no socket timeout. The
	 * stream is empty if the URL sets a timeout, or if the driver is unknown.
	 */
	public static Stream<SocketTimeout> missingIn(String url) {
		return Stream.of(values()).filter((driver) -> url.startsWith(driver.scheme) && !driver.isIn(url));
	}

	/**
	 * Returns the drivers for which a data source sets no socket timeout. Empty if the
	 * data source does not expose its URL and driver settings.
	 */
	public static Stream<SocketTimeout> missingIn(DataSource source) {
		BeanWrapper pool = PropertyAccessorFactory.forBeanPropertyAccess(source);
		if (read(pool, "resolvedDataSources") instanceof Map<?, ?> routed) {
			return routed.values().stream().flatMap((target) -> missingIn((DataSource) target)).distinct();
		}
		if (read(pool, "targetDataSource", "dataSource") instanceof DataSource target && target != source) {
			return missingIn(target);
		}
		if (!(read(pool, "jdbcUrl", "url") instanceof String url)
				|| DRIVER_SETTINGS.stream().noneMatch(pool::isReadableProperty)) {
			return Stream.empty();
		}
		return missingIn(url).filter(
				(driver) -> DRIVER_SETTINGS.stream().noneMatch((name) -> driver.isIn(name + "=" + read(pool, name))));
	}

	private boolean isIn(String settings) {
		return this.setting.matcher(settings).find();
	}

}
