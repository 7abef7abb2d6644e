package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the manual's example with a database per tenant, while one database is down. The
 * other tenant's delay is only logged, since the machine may be busy:
 * {@code LongProbeTests} checks its limit on a simulated clock.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class TenantOutageRecipeTests extends PresetFixture {

	private static final Logger logger = LoggerFactory.getLogger(TenantOutageRecipeTests.class);

	private static final int MESSAGES = 150;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final PostgreSql north = PostgreSql.start();

	@AutoClose
	private final PostgreSql south = PostgreSql.start();

	@TempDir
	private Path folder;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aTenantContinuesWhileAnotherTenantsDatabaseIsDown(boolean downAtTheStart) throws Exception {
		try (URLClassLoader recipe = Recipe.compile(this.folder,
				Recipe.block("interceptors.md", "java", "class TenantDatabases"));
				TestClient devices = TestClient.connect(this.broker.port())) {
			runner().withPropertyValues(jdbcUrlKeys())
				.withClassLoader(recipe)
				.withConfiguration(AutoConfigurations.of(GoBridgeMqttAutoConfiguration.class))
				.withUserConfiguration(recipe.loadClass(Recipe.PACKAGE + ".TenantInterceptor"),
						recipe.loadClass(Recipe.PACKAGE + ".TenantDatabases"), Readings.class)
				.withPropertyValues("spring.application.name=tenants", "gobridge.mqtt.url=" + this.broker.url(),
						"gobridge.mqtt.store.path=" + this.folder.resolve("store"),
						"tenants.north.url=" + prepare(this.north), "tenants.south.url=" + prepare(this.south),
						"tenants.default.url=" + prepare(postgreSql()))
				.run((context) -> {
					AbstractRoutingDataSource routing = context.getBean(AbstractRoutingDataSource.class);
					List<HikariDataSource> pools = Stream
						.concat(routing.getResolvedDataSources().values().stream(),
								Stream.of(routing.getResolvedDefaultDataSource()))
						.map(HikariDataSource.class::cast)
						.toList();
					assertThat(pools).allMatch((pool) -> pool.getConnectionTimeout() == 1000);
					try {
						outage(context.getBean(MqttSession.class), devices, downAtTheStart);
					}
					finally {
						pools.forEach(HikariDataSource::close);
					}
				});
		}
	}

	private void outage(MqttSession session, TestClient devices, boolean downAtTheStart) {
		SessionAwait.awaitActive(session);
		int before = downAtTheStart ? 0 : 1;
		if (!downAtTheStart) {
			publish(devices, "south");
			awaitRows(this.south, 1);
		}
		this.south.stop();
		for (int i = 0; i < MESSAGES; i++) {
			publish(devices, "south");
			publish(devices, "north");
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
		}
		awaitRows(this.north, MESSAGES);
		assertThat(session.state()).isEqualTo(SessionState.DEGRADED);
		logger.info("The other tenant was at most {} ms late",
				new JdbcTemplate(this.north.dataSource()).queryForObject("select max(delay) from reading", Long.class));
		this.south.startAgain();
		awaitRows(this.south, before + MESSAGES);
	}

	private static void publish(TestClient devices, String tenant) {
		devices.publish("tenants/" + tenant + "/readings", 1, Long.toString(System.currentTimeMillis()));
	}

	private static void awaitRows(PostgreSql database, int rows) {
		JdbcTemplate sql = new JdbcTemplate(database.dataSource());
		await().atMost(Duration.ofMinutes(1))
			.pollInterval(Duration.ofMillis(250))
			.until(() -> sql.queryForObject("select count(*) from reading", Integer.class) == rows);
	}

	/** Creates the table, and returns the URL. */
	private static String prepare(PostgreSql database) throws SQLException {
		new JdbcTemplate(database.dataSource()).execute("create table reading (delay bigint)");
		try (Connection connection = database.dataSource().getConnection()) {
			return connection.getMetaData().getURL().split("\\?")[0] + "?user="
					+ connection.getMetaData().getUserName();
		}
	}

	record Readings(DataSource database) {

		@MqttRoute(id = "readings", topic = "tenants/+/readings")
		void store(long sentAt) {
			new JdbcTemplate(this.database).update("insert into reading values (?)",
					System.currentTimeMillis() - sentAt);
		}

	}

}
