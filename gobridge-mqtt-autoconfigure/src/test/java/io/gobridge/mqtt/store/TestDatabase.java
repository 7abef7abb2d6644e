package io.gobridge.mqtt.store;

import java.util.UUID;
import java.util.stream.Stream;

import javax.sql.DataSource;

import org.h2.jdbcx.JdbcDataSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Databases with the tables that the scripts create.
 */
public final class TestDatabase {

	private TestDatabase() {
	}

	/**
	 * Returns a new H2 database in memory.
	 * @return the database with its tables
	 */
	public static DataSource h2() {
		JdbcDataSource dataSource = new JdbcDataSource();
		dataSource.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
		dataSource.setUser("sa");
		create(dataSource, "h2");
		return dataSource;
	}

	/**
	 * Runs all migrations in order, as an administrator does.
	 * @param dataSource the database
	 * @param platform the name of the database as Spring Boot knows it
	 */
	public static void create(DataSource dataSource, String platform) {
		Stream.iterate(1, (version) -> version + 1)
			.map((version) -> new ClassPathResource(
					"jdbc/migration/%s/R__gobridge_%03d.sql".formatted(platform, version), JdbcStore.class))
			.takeWhile(ClassPathResource::exists)
			.forEach((script) -> new ResourceDatabasePopulator(script).execute(dataSource));
	}

	/**
	 * Empties the tables.
	 * @param dataSource the database
	 */
	public static void clear(DataSource dataSource) {
		JdbcTemplate template = new JdbcTemplate(dataSource);
		template.update("DELETE FROM GOBRIDGE_LEDGER_FILTER");
		template.update("DELETE FROM GOBRIDGE_LEDGER");
		template.update("DELETE FROM GOBRIDGE_LEDGER_FENCE");
		template.update("DELETE FROM GOBRIDGE_DEAD_LETTER");
		template.update("DELETE FROM GOBRIDGE_OUTBOX");
		template.update("DELETE FROM GOBRIDGE_OUTBOX_LEASE");
		template.update("DELETE FROM GOBRIDGE_RETRY");
	}

}
