package io.gobridge.mqtt.autoconfigure.stores;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.properties.JdbcProperties;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how long PostgreSQL's driver waits for a cancel on the starter's connections. */
@EnabledIfPostgreSql
class CancelTimeoutTests {

	@AutoClose
	private final PostgreSql database = PostgreSql.shared();

	private final String url = ((PGSimpleDataSource) this.database.dataSource()).getUrl().split("\\?")[0];

	@ParameterizedTest
	@CsvSource({ "'', , 120, 10", "?socketTimeout=30, , 120, 10", "?cancelSignalTimeout=7, , 7, 7", "'', 8, 8, 8" })
	void connectionsBesideHikariWaitTwoMinutesUnlessThePoolSetsATimeout(String query, String property, int own,
			int pooled) throws SQLException {
		try (HikariDataSource pool = pool(HikariDataSource.class, query)) {
			if (property != null) {
				pool.addDataSourceProperty("cancelSignalTimeout", property);
			}
			assertThat(seconds(beside(pool))).isEqualTo(own);
			assertThat(seconds(pool)).isEqualTo(pooled);
		}
	}

	@Test
	void connectionsBesideAnotherPoolWaitTwoMinutes() throws SQLException {
		assertThat(seconds(beside(pool(org.apache.tomcat.jdbc.pool.DataSource.class, "")))).isEqualTo(120);
	}

	@Test
	void thePoolOfASeparateDatabaseWaitsTwoMinutes() throws IOException, SQLException {
		JdbcProperties keys = new JdbcProperties();
		keys.setUrl(this.url);
		keys.setUsername("app");
		try (StoreDatabase separate = StoreDatabase.of(Map.of("default", keys), null)) {
			assertThat(seconds(separate.dataSource())).isEqualTo(120);
		}
	}

	private <T extends DataSource> T pool(Class<T> type, String query) {
		return DataSourceBuilder.create().type(type).url(this.url + query).username("app").build();
	}

	private static DataSource beside(DataSource pool) {
		return UnpooledDataSource.of(pool, () -> {
		});
	}

	private static int seconds(DataSource source) throws SQLException {
		try (Connection connection = source.getConnection()) {
			Object executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
			return (int) ReflectionTestUtils.getField(executor, "cancelSignalTimeout") / 1000;
		}
	}

}
