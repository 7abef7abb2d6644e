package io.gobridge.mqtt.sample.telemetry;

import java.nio.file.Path;
import java.sql.SQLException;

import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Starts the database before the connection pool, and stops it afterwards.
 */
@Configuration(proxyBeanMethods = false)
class EmbeddedDatabaseConfiguration {

	/**
	 * Starts the database with its files in the MQTT store's directory, so that rows and
	 * stored messages are kept or deleted together.
	 */
	@Bean
	EmbeddedDatabase embeddedDatabase(Environment environment) throws SQLException {
		EmbeddedDatabase database = new EmbeddedDatabase(
				Path.of(environment.getProperty("gobridge.mqtt.store.path", "./.gobridge"), "database"));
		database.start();
		return database;
	}

	@Bean
	JdbcConnectionDetails embeddedDatabaseConnectionDetails(EmbeddedDatabase database) {
		return new JdbcConnectionDetails() {

			@Override
			public String getJdbcUrl() {
				return database.url();
			}

			@Override
			public String getUsername() {
				return "sa";
			}

			@Override
			public String getPassword() {
				return "";
			}

		};
	}

}
