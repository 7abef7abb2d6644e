package io.gobridge.mqtt.autoconfigure.stores;

import java.util.Map;
import java.util.Properties;

import javax.sql.DataSource;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the JDBC socket timeout is found wherever a pool or driver keeps it. No test
 * connects to a database.
 */
class SocketTimeoutTests {

	private static final String URL = "jdbc:postgresql://127.0.0.1/meters";

	@ParameterizedTest
	@ValueSource(strings = { URL + "?socketTimeout=30", URL + "?ssl=true&socketTimeout=5", URL + "?service=meters",
			"jdbc:mariadb://127.0.0.1/meters?sockettimeout=30000",
			"jdbc:mysql://(host=127.0.0.1,socketTimeout=30000)/meters", "jdbc:h2:mem:meters" })
	void aUrlThatSetsTheTimeoutOrNeedsNoneIsNotReported(String url) {
		assertThat(SocketTimeout.missingIn(hikari(url))).isEmpty();
	}

	@Test
	void isFoundInThePropertiesOfHikari() {
		HikariDataSource pool = hikari(URL);
		pool.addDataSourceProperty("socketTimeout", 0);
		assertMissingUntil(pool, () -> pool.addDataSourceProperty("socketTimeout", 30));
	}

	@Test
	void isFoundInThePropertiesOfTomcat() {
		org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
		pool.setUrl(URL);
		assertMissingUntil(pool, () -> pool.setConnectionProperties("ssl=true;socketTimeout=30"));
	}

	@Test
	void isFoundInThePropertiesOfDruid() {
		try (DruidDataSource pool = new DruidDataSource()) {
			pool.setUrl(URL);
			assertMissingUntil(pool, () -> pool.setSocketTimeout(30_000));
			pool.setSocketTimeout(0);
			assertMissingUntil(pool, () -> pool.addConnectionProperty("socketTimeout", "30"));
		}
	}

	@Test
	void isFoundInTheDataSourceOfTheDriver() {
		PGSimpleDataSource driver = new PGSimpleDataSource();
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(driver);
		assertMissingUntil(pool, () -> driver.setSocketTimeout(30));
	}

	@Test
	void isFoundBehindProxiesAndRouters() {
		DriverManagerDataSource target = new DriverManagerDataSource(URL);
		IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
		router.setTargetDataSources(Map.of(1, target, 2, hikari(URL + "?socketTimeout=30")));
		router.afterPropertiesSet();
		Properties properties = new Properties();
		properties.setProperty("socketTimeout", "30");
		assertMissingUntil(new LazyConnectionDataSourceProxy(router), () -> target.setConnectionProperties(properties));
	}

	private static void assertMissingUntil(DataSource pool, Runnable setting) {
		assertThat(SocketTimeout.missingIn(pool)).containsExactly(SocketTimeout.POSTGRESQL);
		setting.run();
		assertThat(SocketTimeout.missingIn(pool)).isEmpty();
	}

	private static HikariDataSource hikari(String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		return pool;
	}

}
