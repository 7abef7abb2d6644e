package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.runtime.Losses;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Base class for tests that run replicas of an application in this JVM, on a PostgreSQL
 * that has a streaming standby.
 */
abstract class FailoverFixture extends ResourceFixture {

	final MosquittoBroker broker = open(MosquittoBroker.run());

	final StreamingPostgreSql database = open(new StreamingPostgreSql());

	/** Always connects to the current primary database, even after a failover. */
	final JdbcTemplate sql = this.database.createTable("unused").jdbc();

	final TestClient client = open(TestClient.connect(this.broker.port()));

	final List<String> handled = new CopyOnWriteArrayList<>();

	@TempDir
	Path directory;

	DataSource dataSource() {
		return new DriverManagerDataSource(this.database.url(), "app", "");
	}

	FleetReplica replica(String url, String... keys) {
		return open(new FleetReplica(url, new DatabaseLink(dataSource()), this.directory, this.handled,
				Stream.concat(Stream.of("jdbc.initialize-schema=always"), Stream.of(keys)).toArray(String[]::new)));
	}

	void failOver() {
		this.database.disconnect();
		this.database.promote();
		this.database.reconnect();
	}

	static Losses losses(FleetReplica replica) {
		return replica.engine().parts().losses();
	}

}
