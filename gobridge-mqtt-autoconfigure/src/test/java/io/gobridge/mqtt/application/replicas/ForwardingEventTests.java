package io.gobridge.mqtt.application.replicas;

import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.Operator.LETTERS;
import static io.gobridge.mqtt.application.replicas.Operator.ROUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests operator requests that a standby replica forwards to the leader through a
 * database table, with real processes and a real database failover.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Timeout(400)
class ForwardingEventTests extends ResourceFixture {

	private static final String PAUSED = "is paused by an operator";

	private final MosquittoBroker broker = open(MosquittoBroker.run());

	private final TestClient device = open(TestClient.connect(this.broker.port()));

	private final StreamingPostgreSql database = open(new StreamingPostgreSql());

	private final JdbcTemplate sql = this.database.createTable("unused").jdbc();

	@TempDir
	Path directory;

	private TestApplication replica(String url) {
		return OperatedReplica.describe(this.broker.url())
			.mqtt("jdbc.initialize-schema=always")
			.properties("spring.datasource.url=" + url, "spring.datasource.username=app");
	}

	private ChildProcess fork() {
		Path log = this.directory.resolve("replica-" + openedCount() + ".log");
		ChildProcess process = open(replica(this.database.url())
			.fork(new ChildJvm().heap("128m").options("-XX:+ExitOnOutOfMemoryError").log(log)));
		operator(process).awaitLeader();
		return process;
	}

	/** Starts a replica in this JVM, which is much cheaper than a process. */
	private Operator start(String url) {
		Operator operator = new Operator(open(replica(url).start()).port(), "operator");
		operator.awaitLeader();
		return operator;
	}

	private static Operator operator(ChildProcess process) {
		return new Operator(Integer.parseInt(process.ask("port")), "operator");
	}

	private static long count(ChildProcess process, String text) {
		return process.log().stream().filter((line) -> line.contains(text)).count();
	}

	private void awaitRequests(int count) {
		await(count + " requests").until(() -> this.sql.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OPERATOR_REQUEST",
				Integer.class) == count);
	}

	@Test
	void aLeaderIsFrozenBeforeARequestAndKilledDuringAnother() throws Exception {
		ChildProcess first = fork();
		ChildProcess second = fork();
		first.freeze();
		operator(second).post(ROUTE + "pause", null).unavailable("NOT_RUN");
		operator(second).awaitLeader();
		first.wake();
		operator(first).awaitLeader();

		this.device.publish("readings/1", 1, "bad");
		String id = operator(first).awaitDeadLetters(1).at("/0/id").asString();
		CompletableFuture<Operator.Answer> redrive = operator(first).postLater(LETTERS + "/" + id + "/redrive",
				"{'payload': 'hang'}");
		await().until(() -> count(second, "The handler has hang") == 1);
		second.kill();
		assertThat(redrive.join().unavailable("UNKNOWN")).contains("may have run");

		assertThat(operator(first).awaitLeader().at("/routes/0/state").asString()).isEqualTo("RUNNING");
		awaitRequests(0);
		assertThat(count(first, "The handler has hang")).isZero();
		assertThat(count(first, PAUSED) + count(second, PAUSED)).isZero();
	}

	@Test
	void theRunOfAKilledLeaderDoesNotBlockTheNext() {
		ChildProcess first = fork();
		Operator second = start(this.database.url());
		IntStream.range(0, 100).forEach((number) -> this.device.publish("readings/1", 1, "bad"));
		second.awaitDeadLetters(100);
		second.post(LETTERS, "{'action': 'delete', 'rate': 1}").expect(202);
		Operator through = start(this.database.url());
		through.post(LETTERS, "{'action': 'delete'}").expect(409);

		first.kill();
		JsonNode leader = through.awaitLeader();
		Operator standby = leader.path("leaderName").equals(leader.path("answeredBy")) ? second : through;
		standby.awaitLeader();
		standby.post(LETTERS, "{'action': 'delete'}").expect(202);
		standby.awaitDeadLetters(0);
	}

	@Test
	void aFailoverRevivesARequestThatWasRefused() throws Exception {
		ChildProcess leader = fork();
		ChildProcess standby = fork();
		this.database.catchUp();
		leader.freeze();
		// Locks the lease's row. Otherwise the standby replica would take over from the
		// frozen leader after three seconds.
		try (Connection lock = this.sql.getDataSource().getConnection()) {
			lock.setAutoCommit(false);
			lock.createStatement().execute("SELECT 1 FROM GOBRIDGE_SESSION_LEASE FOR UPDATE");
			// Prevents the deletion of the request's row, so that the row reaches the
			// standby database.
			this.sql.execute("CREATE RULE KEEP AS ON DELETE TO GOBRIDGE_OPERATOR_REQUEST DO INSTEAD NOTHING");
			operator(standby).post(ROUTE + "pause", null).unavailable("NOT_RUN");
			awaitRequests(1);
			standby.freeze();
			this.sql.execute("DROP RULE KEEP ON GOBRIDGE_OPERATOR_REQUEST");
			this.database.lag();
			this.sql.update("DELETE FROM GOBRIDGE_OPERATOR_REQUEST");
			this.database.disconnect();
			this.database.promote();
		}
		this.database.reconnect();
		leader.wake();

		await("the claim of the same tenure")
			.until(() -> this.sql.queryForList("SELECT STEP FROM GOBRIDGE_OPERATOR_REQUEST", Integer.class)
				.equals(List.of(1)));
		standby.wake();
		assertThat(operator(standby).awaitLeader().at("/routes/0/state").asString()).isEqualTo("RUNNING");
		assertThat(count(leader, PAUSED) + count(standby, PAUSED)).isZero();
	}

	@Test
	void aFailoverTakesARequestBackThatHasRun() throws Exception {
		ChildProcess leader = fork();
		ChildProcess standby = fork();
		this.device.publish("readings/1", 1, "bad");
		String id = operator(standby).awaitDeadLetters(1).at("/0/id").asString();
		this.database.catchUp();
		// Keeps the leader from claiming the request until its row has reached the
		// standby database.
		this.sql.execute("CREATE TABLE GATE AS SELECT FALSE AS IS_OPEN");
		this.sql.execute("CREATE RULE HOLD AS ON UPDATE TO GOBRIDGE_OPERATOR_REQUEST "
				+ "WHERE NOT (SELECT IS_OPEN FROM GATE) DO INSTEAD NOTHING");
		CompletableFuture<Operator.Answer> redrive = operator(standby).postLater(LETTERS + "/" + id + "/redrive",
				"{'payload': 'hang'}");
		awaitRequests(1);
		this.database.lag();
		this.sql.update("UPDATE GATE SET IS_OPEN = TRUE");
		await().until(() -> count(leader, "The handler has hang") == 1);

		this.database.disconnect();
		this.database.promote();
		this.sql.update("UPDATE GATE SET IS_OPEN = TRUE");
		assertThat(this.sql.queryForList("SELECT STEP FROM GOBRIDGE_OPERATOR_REQUEST", Integer.class))
			.containsExactly(0);
		redrive.join().unavailable("UNKNOWN");
		this.database.reconnect();
		operator(standby).awaitLeader();
		operator(standby).post(ROUTE + "resume", null).expect(200);
		assertThat(count(leader, "The handler has hang") + count(standby, "The handler has hang")).isOne();
	}

	@Test
	void withoutRequestsOnlyTheRenewalsNameTheirTable() throws Exception {
		PostgreSqlTap tap = open(new PostgreSqlTap(this.database.primaryPort()));
		start(tap.url("postgres"));
		start(tap.url("postgres")).post(ROUTE + "resume", null).expect(200);

		await().untilAsserted(() -> {
			tap.recordWhile(() -> true);
			await().until(() -> tap.statements().stream().filter((sql) -> sql.contains("BEAT + 1")).count() >= 12);
			assertThat(tap.statements())
				.filteredOn(
						(sql) -> sql.contains("OPERATOR_REQUEST") || sql.contains("BEAT + 1") || sql.contains("PASSES"))
				.allMatch((sql) -> sql.contains("BEAT + 1") && sql.contains("OPERATOR_REQUEST"));
		});
	}

	@Test
	void aHundredThousandMessagesAreExportedThroughAStandby() {
		ChildProcess leader = fork();
		Operator through = operator(fork());
		through.post(ROUTE + "pause", null).expect(200);
		// The padding makes the export larger than either replica's heap. Bursts of 500
		// fit into the broker's queue.
		String padding = " ".repeat(1400);
		for (int sent = 500; sent <= 100_000; sent += 500) {
			IntStream.range(sent - 500, sent)
				.mapToObj((number) -> this.device.publishAsync("readings/1", 1,
						(number + padding).getBytes(StandardCharsets.UTF_8), (properties) -> {
						}))
				.toList()
				.forEach(CompletableFuture::join);
			int stored = sent - 500;
			await().until(() -> operator(leader).awaitLeader().at("/inbox/routes/0/backlog").asInt(0) >= stored);
		}
		await().until(() -> through.awaitLeader().at("/inbox/routes/0/backlog").asInt() == 100_000);

		HttpResponse<Stream<String>> export = through.send("GET", ROUTE + "backlog?format=lines&values=required", null,
				BodyHandlers.ofLines());
		AtomicInteger next = new AtomicInteger();
		export.body()
			.forEach((line) -> assertThat(JsonMapper.shared().readTree(line).path("payload").asString())
				.isEqualTo(next.getAndIncrement() + padding));
		assertThat(next).hasValue(100_000);

		// The request's row must be deleted even if the client abandons the download.
		through.send("GET", ROUTE + "backlog?format=lines", null, BodyHandlers.ofLines()).body().close();
		awaitRequests(0);
	}

}
