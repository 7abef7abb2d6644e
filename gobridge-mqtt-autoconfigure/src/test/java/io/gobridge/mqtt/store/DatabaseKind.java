package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;

import javax.sql.DataSource;

import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * The databases for parameterized tests. Servers are shared and end with the JVM.
 */
public enum DatabaseKind {

	H2, POSTGRESQL, MARIADB;

	private static PostgreSql postgreSql;

	public String platform() {
		return (this == MARIADB) ? MariaDb.platform() : name().toLowerCase(Locale.ROOT);
	}

	/**
	 * Creates a database without tables, or skips the test if the server is not
	 * installed.
	 * @return a data source without a pool
	 */
	public DataSource createEmpty() {
		assumeTrue(this == MARIADB || !MariaDb.isMySql(), "The run on MySQL leaves out the other databases");
		String name = "test" + UUID.randomUUID().toString().replace("-", "");
		return switch (this) {
			case H2 -> new DriverManagerDataSource("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
			case POSTGRESQL -> createPostgreSqlSchema(name);
			case MARIADB -> {
				assumeTrue(MariaDb.isInstalled(), "MariaDB is not installed");
				yield MariaDb.start().dataSource();
			}
		};
	}

	/**
	 * Creates a database with the current tables.
	 * @return a data source without a pool
	 */
	public DataSource create() {
		DataSource dataSource = createEmpty();
		TestDatabase.create(dataSource, platform());
		return dataSource;
	}

	/**
	 * Creates a database with the empty tables of a release.
	 * @param release the directory below {@code released-data}
	 * @return a data source without a pool
	 */
	public DataSource createAsOf(String release) {
		DataSource dataSource = createEmpty();
		new ResourceDatabasePopulator(released(release + "/schema")).execute(dataSource);
		return dataSource;
	}

	/**
	 * Returns an SQL script of a release. MySQL gets MariaDB's script, without the
	 * {@code IF NOT EXISTS} of {@code ADD COLUMN}, which it lacks.
	 * @param name the path below {@code released-data}, without the database's suffix
	 * such as {@code -h2.sql}
	 * @return the script
	 */
	public Resource released(String name) {
		Resource script = new ClassPathResource(
				"released-data/" + name + "-" + name().toLowerCase(Locale.ROOT) + ".sql");
		if (!"mysql".equals(platform())) {
			return script;
		}
		try {
			return new ByteArrayResource(script.getContentAsString(StandardCharsets.UTF_8)
				.replace("ADD COLUMN IF NOT EXISTS", "ADD COLUMN")
				.getBytes(StandardCharsets.UTF_8));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static synchronized DataSource createPostgreSqlSchema(String name) {
		assumeTrue(PostgreSql.isInstalled(), "PostgreSQL is not installed");
		if (postgreSql == null) {
			postgreSql = PostgreSql.shared();
		}
		PGSimpleDataSource dataSource = (PGSimpleDataSource) postgreSql.dataSource();
		new JdbcTemplate(dataSource).execute("CREATE SCHEMA " + name);
		dataSource.setCurrentSchema(name);
		return dataSource;
	}

}
