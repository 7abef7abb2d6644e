package io.gobridge.mqtt.application.replicas;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/** PostgreSQL with a streaming standby, whose replication a TCP proxy can hold back. */
public final class StreamingPostgreSql extends ReplicatedDatabase {

	private final List<PostgreSql> servers = new ArrayList<>();

	private final DelegatingDataSource current;

	private final PollingTemplate jdbc;

	private PostgreSql primary;

	private PostgreSql standby;

	private TcpTap relay;

	public StreamingPostgreSql() {
		this(PostgreSql.start());
	}

	private StreamingPostgreSql(PostgreSql primary) {
		super(Metering.port(primary));
		this.primary = primary;
		this.servers.add(primary);
		this.current = new DelegatingDataSource(primary.dataSource());
		this.jdbc = new PollingTemplate(this.current);
	}

	@Override
	String url() {
		return Metering.url(this.link.port());
	}

	@Override
	ReadingTable createTable(String name) {
		return ReadingTable.create(this.jdbc, name);
	}

	public PostgreSql primary() {
		return this.primary;
	}

	public int primaryPort() {
		return Metering.port(this.primary);
	}

	/**
	 * Starts the standby if necessary, and returns it once it has replayed all commits so
	 * far.
	 */
	public PostgreSql catchUp() {
		if (this.standby == null) {
			this.relay = TcpTap.unrecorded(Metering.port(this.primary));
			this.standby = PostgreSql.startStandby(this.relay.port());
			this.servers.add(this.standby);
		}
		this.relay.resume();
		String position = new JdbcTemplate(this.current).queryForObject("select pg_current_wal_lsn()", String.class);
		JdbcTemplate jdbc = new JdbcTemplate(this.standby.dataSource());
		await("the standby")
			.until(() -> jdbc.queryForObject("select pg_last_wal_replay_lsn() >= ?::pg_lsn", Boolean.class, position));
		return this.standby;
	}

	@Override
	public void lag() {
		catchUp();
		holdReplication();
	}

	/**
	 * Waits until the primary has eight more renewals of its only lease. A standby
	 * replica polls more often than the leader renews, so it sees some of them.
	 */
	public void awaitLeaseRenewals() {
		String beat = "SELECT BEAT FROM GOBRIDGE_SESSION_LEASE";
		long before = this.jdbc.queryForObject(beat, Long.class);
		Awaitility.await().until(() -> this.jdbc.queryForObject(beat, Long.class) >= before + 8);
	}

	void holdReplication() {
		this.relay.stall();
	}

	@Override
	public void promote() {
		this.primary.close();
		promoteBesidePrimary();
	}

	/**
	 * Promotes the standby and leaves the old primary running. Open connections of the
	 * applications still lead to the old primary.
	 */
	void promoteBesidePrimary() {
		// Cuts the connections first, since close() alone would forward the replication
		// data that was held back.
		this.relay.refuse();
		this.relay.cutAll();
		this.relay.close();
		this.standby.promote();
		this.primary = this.standby;
		this.standby = null;
		this.current.setTargetDataSource(this.primary.dataSource());
		this.jdbc.disconnect();
		this.link.redirect(Metering.port(this.primary));
	}

	@Override
	public void close() {
		super.close();
		this.jdbc.disconnect();
		if (this.relay != null) {
			this.relay.close();
		}
		this.servers.forEach(PostgreSql::close);
	}

}
