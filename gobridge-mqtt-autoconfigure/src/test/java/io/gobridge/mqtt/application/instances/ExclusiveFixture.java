package io.gobridge.mqtt.application.instances;

import java.nio.file.Path;
import java.time.Duration;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

/** A Mosquitto with its default settings, a device, and a PostgreSQL database. */
abstract class ExclusiveFixture {

	@TempDir
	Path store;

	MosquittoBroker broker;

	TestClient device;

	PGSimpleDataSource database;

	JdbcTemplate sql;

	private PostgreSql server;

	@BeforeEach
	void startServers() {
		this.server = PostgreSql.shared();
		this.database = (PGSimpleDataSource) this.server.dataSource();
		TestDatabase.create(this.database, "postgresql");
		this.sql = new JdbcTemplate(this.database);
		this.broker = MosquittoBroker.run();
		this.device = TestClient.connect(this.broker.port());
	}

	@AfterEach
	void stopServers() {
		this.device.close();
		this.broker.close();
		this.server.close();
	}

	static ConditionFactory eventually() {
		return Awaitility.await().pollInterval(Duration.ofMillis(100)).atMost(ExclusiveProcess.PATIENCE);
	}

	/**
	 * Has only a name, a broker, a database and the mode. An empty preset is the default.
	 */
	TestApplication application(Class<?>... sources) {
		return TestApplication.of(TestApplication.StarterWithDatabase.class, PressLine.class)
			.sources(sources)
			.properties("spring.application.name=press-line", "spring.datasource.url=" + this.database.getUrl(),
					"spring.datasource.username=app", "spring.datasource.hikari.minimum-idle=1")
			.mqtt("url=" + this.broker.url(), "store.path=" + this.store, "session.mode=exclusive");
	}

	int rows(String table) {
		return this.sql.queryForObject("SELECT COUNT(*) FROM " + table, Integer.class);
	}

}
