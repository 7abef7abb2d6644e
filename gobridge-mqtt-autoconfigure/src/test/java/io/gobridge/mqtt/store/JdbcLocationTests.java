package io.gobridge.mqtt.store;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how the failure of a store names its database. Nothing connects. */
class JdbcLocationTests {

	@ParameterizedTest
	@ValueSource(strings = { "jdbc:postgresql://localhost/db?user=a@b&password=s3cr3t",
			"jdbc:mysql://me:a@s3cr3t@localhost/db", "jdbc:mysql://me:s3cr3t/a@localhost/db",
			"jdbc:mysql://me:s3cr3t@localhost:1,me:s3cr3t@localhost:2/db",
			"jdbc:mysql://address=(host=localhost)(password=s3cr3t)/db",
			"jdbc:mysql://(host=localhost,password=a@s3cr3t)/db", "jdbc:oracle:thin:me/s3cr3t@//localhost/db" })
	void aFailureNamesTheHostOfTheDatabaseAndNoPassword(String url) {
		assertThat(new JdbcFailures(new DriverManagerDataSource(url)).of(new CannotGetJdbcConnectionException("down")))
			.hasMessageContaining("localhost")
			.hasMessageNotContaining("s3cr3t");
	}

}
