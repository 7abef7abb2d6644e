package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Limits the statements and connections that replicas need in PostgreSQL, as counted by a
 * {@link PostgreSqlTap}.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
class ReplicaCostTests extends ResourceFixture {

	private static final String OUTBOX = "publish.outbox.store=jdbc";

	private static final String RENEWAL = "UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1 ";

	/**
	 * The time over which statement rates are measured. It is longer than the interval of
	 * any database poll.
	 */
	private static final Duration WINDOW = Duration.ofSeconds(11);

	private final List<String> handled = Collections.synchronizedList(new ArrayList<>());

	private final PostgreSql database = open(PostgreSql.start());

	private final JdbcTemplate sql = new JdbcTemplate(
			new SingleConnectionDataSource(open(this.database.dataSource().getConnection()), true));

	private final MosquittoBroker broker = open(MosquittoBroker.run());

	private final TcpTap dials = open(TcpTap.to(this.broker.port()));

	private final TestClient device = open(TestClient.connect(this.broker.port()));

	private int databasePort = Metering.port(this.database);

	private String urlParameters = "&user=app";

	private int sent;

	@TempDir
	Path directory;

	ReplicaCostTests() throws SQLException {
	}

	private TappedReplica replica(int sessions, String... keys) {
		return open(new TappedReplica(this.dials.url(), this.databasePort, this.urlParameters,
				this.directory.resolve("replica-" + openedCount()), sessions, this.handled, keys));
	}

	private void sendAndAwait(int count) {
		for (int i = 0; i < count; i++) {
			this.device.publish("readings/1", 1, Integer.toString(this.sent++));
		}
		await("the last reading").until(() -> this.handled.contains(Integer.toString(this.sent - 1)));
		assertThat(List.copyOf(this.handled).stream().distinct())
			.isEqualTo(IntStream.range(0, this.sent).mapToObj(Integer::toString).toList());
	}

	@Test
	void aStandbyFollowsAKilledLeaderWithFewRequestsAndNoNewConnection() throws Exception {
		TappedReplica leader = replica(1).awaitLeading(1);
		TappedReplica standby = replica(1).awaitReady();
		sendAndAwait(2000);
		// Lets the leader store its journal. Otherwise the standby repeats the last calls
		// while it dials, and their requests are counted too.
		awaitRenewals(2);
		int dialled = this.dials.connectionCount();
		standby.outsidePool.recordWhile(() -> this.dials.connectionCount() == dialled);

		leader.vanish();
		standby.awaitLeading(1);
		// Lease renewals are not counted, since they run in parallel, and a slow machine
		// has more. Of the 30 requests that a takeover may need, two are reserved for
		// them.
		List<String> requests = standby.outsidePool.requests()
			.stream()
			.map((request) -> String.join("; ", request))
			.dropWhile((request) -> !request.contains("SET LEASE_NUMBER"))
			.filter((request) -> !request.startsWith(RENEWAL))
			.toList();
		System.out
			.println("replicas: " + requests.size() + " requests before the dial\n" + String.join("\n", requests));
		assertThat(requests).hasSizeBetween(1, 28).doesNotContain(PostgreSqlTap.LOGIN);
		sendAndAwait(1);
	}

	@Test
	void aLeaderIsDeployedWhileTheDatabaseTakesNoFurtherConnection() throws Exception {
		// Uses a role whose connection limit can be set to 0. That simulates a full
		// server, where other clients take every connection that the old leader closes.
		this.sql.execute("CREATE ROLE owner LOGIN");
		this.sql.execute("GRANT ALL ON SCHEMA public TO owner");
		this.urlParameters = "&user=owner";
		TappedReplica leader = replica(1, OUTBOX).awaitLeading(1);
		TappedReplica standby = replica(1, OUTBOX).awaitReady();
		sendAndAwait(10);
		this.sql.execute("ALTER ROLE owner CONNECTION LIMIT 0");
		assertThatExceptionOfType(SQLException.class)
			.isThrownBy(() -> this.database.dataSource().getConnection("owner", ""))
			.extracting(SQLException::getSQLState)
			.as("the same as at max_connections")
			.isEqualTo("53300");

		leader.close();
		await("a takeover").atMost(Duration.ofSeconds(30)).until(() -> standby.count(SessionState.ACTIVE) == 1);
		// Sends more messages than the broker queues for a disconnected client.
		sendAndAwait(1500);
		assertThat(this.handled).doesNotHaveDuplicates();
	}

	@Test
	void thirtySessionsShareSixConnectionsAndTheirStatements() {
		TappedReplica first = replica(30, OUTBOX).awaitLeading(30).awaitReady();
		assertThat(first.outsidePool.mostConnections()).isLessThanOrEqualTo(6);
		TappedReplica second = replica(30, OUTBOX).awaitReady();

		// Moves half of the sessions to the second replica. That costs the most
		// statements, since each replica then both renews its own leases and polls the
		// other's.
		List<SessionEngine> half = first.sessions().subList(0, 15);
		half.stream().map(SessionEngine::stop).toList().forEach(SessionEngine::await);
		second.awaitLeading(15);
		half.forEach(SessionEngine::start);
		first.awaitReady();
		assertIdleCost("15 sessions on each replica", first, second);

		sendAndAwait(10);
		assertThat(this.sql.queryForObject("SELECT SUM(LEASE_NUMBER) FROM GOBRIDGE_SESSION_LEASE", Integer.class))
			.as("tenures")
			.isEqualTo(45);
		assertThat(List.of(first, second))
			.allSatisfy((replica) -> assertThat(replica.outsidePool.mostConnections()).isLessThanOrEqualTo(6));
	}

	@Test
	void twoIdleReplicasWithAnOutboxSendFewStatements() {
		TappedReplica leader = replica(1, OUTBOX).awaitLeading(1);
		TappedReplica standby = replica(1, OUTBOX).awaitReady();
		assertIdleCost("one session", leader, standby);

		this.device.subscribe("commands", 1);
		standby.sessions().get(0).template().publishDurably("commands", "reboot").published().join();
		await("the standby's command").until(() -> this.device.count() == 1);
	}

	/**
	 * Asserts that the rate of statements falls below the limits once the startup work is
	 * over. A busy machine only lowers the rate.
	 */
	private void assertIdleCost(String name, TappedReplica first, TappedReplica second) {
		List<PostgreSqlTap> taps = List.of(first.pool, first.outsidePool, second.pool, second.outsidePool);
		taps.forEach((tap) -> tap.recordWhile(() -> true));
		NavigableMap<Long, int[]> counts = new TreeMap<>();
		await("few statements").atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
			long now = System.nanoTime();
			int[] total = taps.stream().mapToInt((tap) -> tap.statements().size()).toArray();
			counts.put(now, total);
			Map.Entry<Long, int[]> before = counts.floorEntry(now - WINDOW.toNanos());
			assertThat(before).isNotNull();
			double[] rates = IntStream.range(0, total.length)
				.mapToDouble((tap) -> (total[tap] - before.getValue()[tap]) * 1e9 / (now - before.getKey()))
				.toArray();
			double all = DoubleStream.of(rates).sum();
			double pooled = rates[0] + rates[2];
			assertThat(all).as("statements a second").isLessThanOrEqualTo(20);
			assertThat(pooled).as("through the pool").isLessThanOrEqualTo(1);
			System.out.printf("replicas: idle, %s: %.1f statements a second, %.1f through the pool%n", name, all,
					pooled);
		});
	}

	private void awaitRenewals(int count) {
		String beat = "SELECT BEAT FROM GOBRIDGE_SESSION_LEASE WHERE CLIENT_ID = 'fleet-0'";
		long target = this.sql.queryForObject(beat, Long.class) + count;
		await(count + " renewals").until(() -> this.sql.queryForObject(beat, Long.class) >= target);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aDefaultOfRepeatableReadFailsNoStatementAndStaysTheDefault(boolean behindPgBouncer) throws Exception {
		this.sql.execute("ALTER DATABASE postgres SET default_transaction_isolation = 'repeatable read'");
		if (behindPgBouncer) {
			assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
			this.databasePort = open(new PgBouncer(this.databasePort, this.directory)).port;
			this.urlParameters += "&prepareThreshold=0";
		}
		TappedReplica leader = replica(1, OUTBOX).awaitLeading(1);
		sendAndAwait(1);
		leader.outsidePool.recordWhile(() -> true);

		// Makes a lease renewal and an inbox write wait for a concurrent update of the
		// lease's row, as they otherwise wait for each other. Repeatable read would fail
		// them.
		try (Connection other = this.database.dataSource().getConnection();
				Statement change = other.createStatement()) {
			other.setAutoCommit(false);
			other.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
			change.execute("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1");
			this.device.publish("readings/1", 1, Integer.toString(this.sent++));
			await("two statements that wait").pollInterval(Duration.ofMillis(10))
				.until(() -> this.sql.queryForObject("SELECT COUNT(*) FROM pg_locks WHERE NOT granted",
						Integer.class) >= 2);
			other.commit();
		}
		sendAndAwait(1);
		awaitRenewals(2);
		assertThat(leader.outsidePool.statements()).doesNotContain(PostgreSqlTap.LOGIN);

		TappedReplica standby = replica(1, OUTBOX).awaitReady();
		leader.close();
		standby.awaitLeading(1);
		sendAndAwait(1);
		// Behind PgBouncer, SET SESSION would affect other clients, and not reliably our
		// own later statements.
		assertThat(List.of(standby.pool, standby.outsidePool))
			.allSatisfy((tap) -> assertThat(tap.statements()).noneMatch((text) -> text.startsWith("SET SESSION")));
	}

}
