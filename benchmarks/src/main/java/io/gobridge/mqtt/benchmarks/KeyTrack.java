package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures a de-duplicating batch route on one table of keys. Each run begins just after
 * a PostgreSQL checkpoint, when the first change to a page writes the whole page to the
 * write-ahead log.
 */
final class KeyTrack extends RateTrack {

	private final Deployment deployment;

	private final KeyedTraffic traffic;

	private final StoredKeys keys;

	private final JdbcTemplate sql;

	private long firstMessage;

	private long walAtStart;

	private double walPerRow;

	KeyTrack(Deployment deployment, KeyedTraffic traffic, StoredKeys keys) {
		super(id(deployment.setup(), traffic, keys.size()));
		this.deployment = deployment;
		this.traffic = traffic;
		this.keys = keys;
		this.sql = PostgreSql.sql(deployment.table().url());
	}

	static String id(Setup setup, KeyedTraffic traffic, int storedKeys) {
		return String.format(Locale.ROOT, "%s, %s, %,d keys", setup.name(), traffic.id(), storedKeys);
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return this.deployment.processes();
	}

	@Override
	void connect() throws Exception {
		this.deployment.stopKeyCleaner();
		this.deployment.table().clear();
	}

	@Override
	void prepare(int messages) {
		this.firstMessage = this.keys.swapIn(messages);
		this.sql.execute("checkpoint");
		this.walAtStart = walPosition();
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = this.deployment.stored();
		ReadingPublisher publisher = this.deployment.publisher();
		publisher.flood((id) -> publisher.reading(this.traffic, this.firstMessage + id - 1, id), messages, AHEAD,
				() -> this.deployment.stored() - before);
	}

	@Override
	void finish(int messages) throws Exception {
		this.deployment.table().verify(messages);
		this.walPerRow = (double) (walPosition() - this.walAtStart) / messages;
		this.keys.requireKeyOf(this.traffic, this.firstMessage);
		this.keys.swapOut();
		this.deployment.table().clear();
	}

	private long walPosition() {
		return Objects.requireNonNull(this.sql.queryForObject("select pg_current_wal_lsn() - '0/0'", Long.class));
	}

	/**
	 * The bytes of write-ahead log per message in the last run, for key and reading
	 * together.
	 */
	double walPerRow() {
		return this.walPerRow;
	}

	StoredKeys keys() {
		return this.keys;
	}

	@Override
	void disconnect() {
		// The deployment keeps running, since other measurements use it too.
	}

}
