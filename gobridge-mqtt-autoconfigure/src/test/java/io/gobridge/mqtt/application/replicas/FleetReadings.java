package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Replicas in this JVM that share a database, and store each reading in it. */
final class FleetReadings implements AutoCloseable {

	final JdbcTemplate sql;

	private final DataSource database;

	private final Path directory;

	private final Deque<AutoCloseable> opened = new ArrayDeque<>();

	FleetReadings(DataSource database, Path directory) {
		this.database = database;
		this.directory = directory;
		this.sql = new JdbcTemplate(database);
		this.sql.execute("CREATE TABLE READING (CONTENT VARCHAR(20))");
	}

	synchronized <T extends AutoCloseable> T open(T resource) {
		this.opened.push(resource);
		return resource;
	}

	FleetReplica replica(String url, String... keys) {
		return replica(url, new DatabaseLink(this.database), keys);
	}

	FleetReplica replica(String url, DatabaseLink link, String... keys) {
		return open(
				new FleetReplica(url, link, this.directory.resolve(UUID.randomUUID().toString()), new Rows(), keys));
	}

	/**
	 * Starts an instance in this JVM on the shared store directory. The caller passes
	 * {@code preset=resilient}.
	 */
	FleetReplica resilient(String url, String... keys) {
		return open(new FleetReplica(url, new DatabaseLink(this.database), this.directory, new Rows(), keys));
	}

	void awaitReadings(int count) {
		await().untilAsserted(
				() -> assertThat(this.sql.queryForObject("SELECT COUNT(DISTINCT CONTENT) FROM READING", Integer.class))
					.as("readings")
					.isEqualTo(count));
	}

	/**
	 * Waits until all rows of {@code GOBRIDGE_SESSION_BROKER}, where leaders record facts
	 * about their broker, have this value in the column.
	 */
	void awaitRecord(String column, String value) {
		await().untilAsserted(() -> assertThat(
				this.sql.queryForList("SELECT DISTINCT " + column + " FROM GOBRIDGE_SESSION_BROKER", String.class))
			.isEqualTo(List.of(value)));
	}

	@Override
	public void close() {
		for (AutoCloseable resource : this.opened) {
			try {
				resource.close();
			}
			catch (Exception ex) {
				throw new IllegalStateException(ex);
			}
		}
	}

	private final class Rows extends AbstractList<String> {

		@Override
		public boolean add(String reading) {
			return FleetReadings.this.sql.update("INSERT INTO READING VALUES (?)", reading) == 1;
		}

		@Override
		public String get(int index) {
			throw new UnsupportedOperationException();
		}

		@Override
		public int size() {
			throw new UnsupportedOperationException();
		}

	}

}
