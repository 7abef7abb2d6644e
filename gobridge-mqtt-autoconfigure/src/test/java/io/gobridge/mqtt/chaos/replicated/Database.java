package io.gobridge.mqtt.chaos.replicated;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.replicas.StreamingPostgreSql;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.chaos.World;
import io.gobridge.mqtt.chaos.replicated.History.LeaseState;
import io.gobridge.mqtt.chaos.replicated.History.Row;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.WriteBlock;
import org.awaitility.Awaitility;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * A database server of a chaos round, which can restart, block writes and fail over.
 * Replicas reach it through {@link Link} proxies that can be cut, while the test always
 * connects directly to the primary. Thread-safe; its faults run one at a time.
 */
final class Database implements AutoCloseable {

	private static final Duration SLOWNESS = Duration.ofMillis(15);

	private static final int POOL_SIZE = 10;

	private final Setup setup;

	private final StreamingPostgreSql postgreSql;

	private final MariaDb mariaDb;

	private final boolean hasRows;

	private final boolean hasInbox;

	private final DelegatingDataSource primary;

	/**
	 * The replicas' links. This list's monitor guards the list, {@link #port} and
	 * {@link #promoting}.
	 */
	private final List<Link> links = new ArrayList<>();

	private int port;

	private boolean promoting;

	/** Starts the server, and also a standby server if the round has a failover. */
	Database(Setup setup, boolean hasRows, boolean hasInbox, boolean failsOver) {
		this.setup = setup;
		this.hasRows = hasRows;
		this.hasInbox = hasInbox;
		this.postgreSql = setup.isPostgreSql() ? new StreamingPostgreSql() : null;
		this.mariaDb = setup.isPostgreSql() ? null : MariaDb.startWith();
		this.primary = new DelegatingDataSource(
				setup.isPostgreSql() ? this.postgreSql.primary().dataSource() : this.mariaDb.dataSource());
		this.port = setup.isPostgreSql() ? this.postgreSql.primaryPort()
				: URI.create(this.mariaDb.url().substring("jdbc:".length())).getPort();
		if (hasRows) {
			// The table reading has no unique key, so a message that is handled twice
			// shows as two rows.
			jdbc().execute("create table reading (position serial, number int, topic varchar(40), token varchar(40), "
					+ "process varchar(10), called_at bigint, route varchar(10), revision int, "
					+ "received_at bigint, replay bigint)");
			jdbc().execute("create table route (id varchar(10) primary key, revision int)");
			setup.sessionNames().forEach((route) -> jdbc().update("insert into route values (?, 0)", route));
			Guest.createTable(jdbc());
		}
		if (failsOver) {
			this.postgreSql.catchUp();
		}
	}

	JdbcTemplate jdbc() {
		return new JdbcTemplate(this.primary);
	}

	Link newLink() {
		synchronized (this.links) {
			Link link = new Link(TcpTap.unrecorded(this.port), SLOWNESS);
			if (this.promoting) {
				link.cut(false);
			}
			this.links.add(link);
			return link;
		}
	}

	/**
	 * Returns the JDBC URL through a link, with the socket timeout that the manual
	 * recommends.
	 */
	String url(Link link) {
		return this.setup.isPostgreSql()
				? "jdbc:postgresql://127.0.0.1:" + link.port() + "/postgres?user=app&socketTimeout=30"
				: this.mariaDb.url().replace(":" + this.port, ":" + link.port()) + "&socketTimeout=30000";
	}

	synchronized void restart(boolean crash, Runnable whileDown) {
		if (this.setup.isPostgreSql()) {
			PostgreSql server = this.postgreSql.primary();
			restart(crash ? server::stop : server::shutDown, whileDown, server::startAgain);
		}
		else {
			restart(crash ? this.mariaDb::stop : this.mariaDb::shutDown, whileDown, this.mariaDb::startAgain);
		}
	}

	private static void restart(Runnable... steps) {
		Stream.of(steps).forEach(Runnable::run);
	}

	/**
	 * Blocks writes, as an absent synchronous standby or a forgotten transaction does.
	 * @return the highest number of connections in that time
	 */
	synchronized int blockWrites(Duration time) {
		String table = this.hasInbox ? "GOBRIDGE_SESSION_LEASE" : "reading";
		try (WriteBlock block = this.setup.isPostgreSql() ? WriteBlock.byAbsentStandby(this.primary)
				: WriteBlock.byLock(this.primary, "select count(*) from " + table + " for update")) {
			int most = 0;
			for (Instant end = Instant.now().plus(time); Instant.now().isBefore(end); World.pause(200)) {
				most = Math.max(most, block.connections().size());
			}
			return most;
		}
	}

	/**
	 * The most connections that one replica needs: its pool, plus its connections outside
	 * the pool if this database has the inbox.
	 */
	int connectionsOfReplica() {
		return POOL_SIZE + (this.hasInbox ? Math.min(6, 1 + 2 * this.setup.sessionNames().size()) : 0);
	}

	/**
	 * Fails over to a lagging standby, and compares it with the old primary to find the
	 * lost rows and leases.
	 * @param whileLagging runs while replication is stopped; commits of that time are
	 * lost
	 */
	synchronized History.Failover failOver(boolean silently, Runnable whileLagging) {
		this.postgreSql.catchUp();
		long lagBegan = System.currentTimeMillis();
		this.postgreSql.lag();
		whileLagging.run();
		synchronized (this.links) {
			this.promoting = true;
			this.links.forEach((link) -> link.cut(silently));
		}
		long cutAt = System.currentTimeMillis();
		// Waits for running statements, which may still commit after their client is cut
		// off.
		Awaitility.await("the end of the old primary's work")
			.until(() -> jdbc().queryForObject("select count(*) from pg_stat_activity where state = 'active' and "
					+ "backend_type = 'client backend' and pid <> pg_backend_pid()", Integer.class) == 0);
		Set<Row> lostRows = new HashSet<>(rows());
		Map<String, LeaseState> before = leases(jdbc());
		this.postgreSql.promote();
		this.primary.setTargetDataSource(this.postgreSql.primary().dataSource());
		rows().forEach(lostRows::remove);
		History.Failover failover = new History.Failover(this.hasRows, this.hasInbox, lagBegan, cutAt,
				System.currentTimeMillis(), lostRows, before, leases(jdbc()));
		synchronized (this.links) {
			this.promoting = false;
			this.port = this.postgreSql.primaryPort();
			for (Link link : this.links) {
				link.redirect(this.port);
				link.welcome();
			}
		}
		return failover;
	}

	List<Row> rows() {
		return !this.hasRows ? List.of()
				: jdbc().query(
						"select number, topic, token, process, called_at, route, received_at, replay "
								+ "from reading order by position",
						(row, index) -> new Row(row.getInt(1), row.getString(2), row.getString(3), row.getString(4),
								row.getLong(5), row.getString(6), row.getLong(7), row.getLong(8)));
	}

	/** Reads the leases, keyed by session name. */
	Map<String, LeaseState> leases(JdbcTemplate jdbc) {
		Map<String, LeaseState> leases = new HashMap<>();
		if (this.hasInbox) {
			if (this.setup.guest()) {
				// The Guest session is added in mid-round, and a failover can lose its
				// lease's row again. Without a row, its lease counts as free.
				leases.put(Guest.NAME, new LeaseState(0, 0, null));
			}
			jdbc.query("select INBOX_ID, LEASE_NUMBER, BEAT, HOLDER from GOBRIDGE_SESSION_LEASE", (row) -> {
				leases.put(session(row.getLong(1)),
						new LeaseState(row.getLong(2), (int) row.getLong(3), row.getString(4)));
			});
		}
		return leases;
	}

	private String session(long inbox) {
		return this.setup.configuredSessions()
			.stream()
			.filter((session) -> new ReplicaIdentity(Setup.clientId(session), "").inbox() == inbox)
			.findAny()
			.orElse(Guest.NAME);
	}

	/**
	 * Maps the identifier of each inbound dead letter to the message number in its
	 * payload, or to 0 if the payload is no number.
	 */
	Map<String, Integer> deadLetters() {
		Map<String, Integer> letters = new LinkedHashMap<>();
		jdbc().query("select ID, PAYLOAD from GOBRIDGE_DEAD_LETTER where TOPIC not like 'out/%' order by ID", (row) -> {
			String payload = new String(row.getBytes(2), StandardCharsets.UTF_8);
			letters.put(row.getString(1), payload.matches("\\d+") ? Integer.parseInt(payload) : 0);
		});
		return letters;
	}

	/** Returns the token and code of each durable publish that is a dead letter. */
	List<String> deadPublishes() {
		return jdbc().query("select PAYLOAD, ERROR_CODE from GOBRIDGE_DEAD_LETTER where TOPIC like 'out/%' order by ID",
				(row, index) -> new String(row.getBytes(1), StandardCharsets.UTF_8) + " " + row.getString(2));
	}

	/** The number of edits of the routes that this database has committed and kept. */
	int revision() {
		return jdbc().queryForObject("select max(revision) from route", Integer.class);
	}

	int unsentPublishes() {
		return jdbc().queryForObject("select count(*) from GOBRIDGE_OUTBOX where STATE = 0", Integer.class);
	}

	@Override
	public void close() {
		this.links.forEach(Link::close);
		if (this.setup.isPostgreSql()) {
			this.postgreSql.close();
		}
		else {
			this.mariaDb.close();
		}
	}

}
