package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.MariaDbUser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.Operator.LETTERS;
import static io.gobridge.mqtt.application.replicas.Operator.ROUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests operator requests that arrive at a standby replica, which forwards them to the
 * leader through the database.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
class ForwardingTests extends ResourceFixture {

	private static final String MARKUP = "<b>\\\u00e4\u2028\ud83d\ude00</b>";

	private final MosquittoBroker broker = open(MosquittoBroker.run());

	private final TestClient device = open(TestClient.connect(this.broker.port()));

	private DataSource database;

	private OperatedReplica leader;

	private OperatedReplica standby;

	@TempDir
	Path directory;

	private OperatedReplica start(SessionState state, String... properties) {
		if (this.database == null) {
			this.database = DatabaseKind.H2.create();
		}
		return open(new OperatedReplica(this.broker.url(), this.database,
				this.directory.resolve(UUID.randomUUID().toString()), properties))
			.awaitState("default", state);
	}

	private Operator startBoth(String... properties) {
		this.leader = start(SessionState.ACTIVE, properties);
		this.standby = start(SessionState.STANDBY, properties);
		return this.standby.operator;
	}

	private static String routeState(Operator operator) {
		return operator.get("mqtt/default").json().at("/routes/0/state").asString();
	}

	private void send(String topic, String... payloads) {
		Stream.of(payloads).forEach((payload) -> this.device.publish(topic, 1, payload));
	}

	private void awaitBacklog(int count) {
		await().until(() -> this.leader.operator.get(ROUTE + "backlog").json().path("backlog").asInt(0) == count);
	}

	@ParameterizedTest
	@CsvSource({ "H2,servlet", "POSTGRESQL,reactive", "MARIADB,servlet" })
	void aStandbyAnswersAsTheLeaderDoes(DatabaseKind kind, String stack, CapturedOutput log) {
		this.database = kind.create();
		Operator through = startBoth("spring.main.web-application-type=" + stack);

		assertThat(through.post(ROUTE + "pause", null).expect(200).path("state").asString()).isEqualTo("PAUSED");
		assertThat(routeState(this.leader.operator)).isEqualTo("PAUSED");
		assertThat(routeState(through)).isEqualTo("RUNNING");
		assertThat(log.getAll().lines()).as("the lines of standby and leader")
			.filteredOn((line) -> line
				.endsWith("User 'operator' sent POST 'mqtt/default/routes/readings/pause': status 200"))
			.hasSize(2);
		send("readings/<i>\u00e4", MARKUP, "second", "third");
		awaitBacklog(3);
		for (String path : List.of(ROUTE + "backlog?limit=2", ROUTE + "backlog?format=lines&values=required",
				ROUTE + "recent", ROUTE + "topics?topic=readings/%2B", ROUTE + "backlog?limit=0",
				"mqtt/default/routes/gone/recent", "mqtt/default/routes/gone/backlog", "mqtt/default/drain",
				"mqtt/default/match?topic=readings/1", "mqtt/default/match?topic=Readings/1")) {
			for (String user : List.of("operator", "viewer")) {
				Operator.Answer direct = new Operator(this.leader.operator.port(), user).get(path);
				Operator.Answer forwarded = new Operator(through.port(), user).get(path);
				assertThat(forwarded.status() + forwarded.text()).as(path).isEqualTo(direct.status() + direct.text());
				assertThat(forwarded.response().headers().allValues("GoBridge-Values"))
					.isEqualTo(direct.response().headers().allValues("GoBridge-Values"));
			}
		}
		JsonNode first = through.get(ROUTE + "backlog").json().at("/messages/0");
		assertThat(first.path("payload").asString()).isEqualTo(MARKUP);
		assertThat(this.standby.viewer.get(ROUTE + "backlog?format=lines").text()).doesNotContain("second");

		String letter = through.post(ROUTE + "skip", "{'message': " + first.path("id").asString() + "}")
			.expect(200)
			.path("deadLetter")
			.asString();
		String token = through.post(ROUTE + "discard", "{}").expect(400).path("confirm").asString();
		through.post(ROUTE + "discard", "{'confirm': '" + token + "'}").expect(202);
		awaitBacklog(0);
		through.post(ROUTE + "resume", null).expect(200);
		through.post("mqtt/default/reconcile", null).expect(202);
		through.post(LETTERS + "/" + letter + "/redrive", "{'payload': 'corrected \u00e4'}").expect(200);

		assertThat(this.leader.routes.handled).containsExactly("corrected \u00e4");
		assertThat(this.standby.routes.handled).isEmpty();
		await().until(() -> new JdbcTemplate(this.database)
			.queryForObject("SELECT COUNT(*) FROM GOBRIDGE_OPERATOR_REQUEST", Integer.class) == 0);
	}

	@Test
	void theLeadersViewFollowsAChangeOfLeader() {
		Operator through = startBoth();
		through.post(ROUTE + "pause", null).expect(200);
		through.post(ROUTE + "resume", null).expect(200);
		send("readings/1", "first");
		await().until(() -> through.awaitLeader().at("/routes/0/handled").asInt() == 1);

		JsonNode all = through.get("mqtt?view=leader").expect(200);
		JsonNode direct = this.leader.operator.get("mqtt?view=leader").expect(200);
		assertThat(all.at("/sessions/default").propertyNames())
			.containsExactlyElementsOf(through.get("mqtt/default").json().propertyNames());
		assertThat(all.at("/sessions/default/leaderName")).isEqualTo(direct.path("answeredBy"))
			.isNotEqualTo(all.path("answeredBy"));
		assertThat(through.get("mqtt").json().at("/sessions/default/state").asString()).isEqualTo("STANDBY");
		assertThat(through.get("mqtt/other?view=leader").status()).isEqualTo(404);

		SessionEngine.await(this.leader.session("default").stop());
		// A replica whose session is stopped still passes requests on.
		assertThat(this.leader.operator.awaitLeader().path("leaderName")).isEqualTo(all.path("answeredBy"));
		send("readings/1", "second");
		await().until(() -> this.standby.routes.handled.contains("second"));
	}

	@Test
	void withoutTheDatabaseNothingChangesAndTheViewIsTheInstancesOwn() {
		Operator through = startBoth();
		String leaderName = through.awaitLeader().path("leaderName").asString();
		this.leader.link.cut(true);
		assertThat(through.post(ROUTE + "pause", null).unavailable("NOT_RUN")).contains(leaderName);

		// Cuts off the second replica too, since either may be the leader by now.
		this.standby.link.cut(true);
		for (OperatedReplica replica : List.of(this.leader, this.standby)) {
			await().untilAsserted(() -> {
				JsonNode session = replica.operator.get("mqtt?view=leader").expect(503).at("/sessions/default");
				assertThat(session.path("leaderProblem").asString()).startsWith("Session 'default'");
				assertThat(session.path("degraded").findValuesAsString("reason")).contains("LEASE_LAPSED");
			});
		}
		this.leader.link.cut(false);
		this.standby.link.cut(false);
		through.awaitLeader();
		assertThat(List.of(routeState(through), routeState(this.leader.operator))).containsOnly("RUNNING");
	}

	@Test
	void withoutTheTableAStandbyNamesItAndStillDeletes() {
		Operator through = startBoth("gobridge.mqtt.jdbc.initialize-schema=never");
		through.awaitLeader();
		new JdbcTemplate(this.database).execute("DROP TABLE GOBRIDGE_OPERATOR_REQUEST");
		send("readings/1", "bad");
		String id = through.awaitDeadLetters(1).at("/0/id").asString();

		assertThat(through.post(ROUTE + "pause", null).unavailable("NOT_RUN")).contains("GOBRIDGE_OPERATOR_REQUEST");
		through.post(LETTERS + "/" + id + "/redrive", null).unavailable("NOT_RUN");
		through.post(LETTERS, "{'action': 'redrive'}").unavailable("NOT_RUN");
		assertThat(through.get(LETTERS + "/" + id).json().hasNonNull("lastRedrive")).isFalse();
		assertThat(through.get(LETTERS + "/summary").expect(200).has("runProblem")).isTrue();
		through.post(LETTERS, "{'action': 'delete'}").expect(202);
		through.awaitDeadLetters(0);
		assertThat(List.of(routeState(through), routeState(this.leader.operator))).containsOnly("RUNNING");
		assertThat(new JdbcTemplate(this.database).queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE",
				Integer.class))
			.isOne();
	}

	/**
	 * MariaDB refuses a connection beyond the user's limit with an SQL state that could
	 * be mistaken for a missing table.
	 */
	@Test
	@EnabledIfMariaDb
	void aLeaderThatHasMetItsLimitOfConnectionsAnswersStandbysAgain(CapturedOutput log) throws Exception {
		MariaDbUser user = open(new MariaDbUser());
		this.database = user.dataSource();
		// Sets a limit before the start, since MariaDB counts only connections that were
		// opened under a limit.
		user.limitConnections(100);
		start(SessionState.ACTIVE);

		// One connection is enough to renew the lease, but leaves none for requests.
		user.limitConnections(1);
		user.endConnections();
		Callable<Long> renewals = () -> user.root()
			.queryForObject("SELECT BEAT FROM GOBRIDGE_SESSION_LEASE", Long.class);
		long before = renewals.call();
		await().until(renewals, (count) -> count >= before + 8);
		user.limitConnections(0);

		start(SessionState.STANDBY).operator.awaitLeader();
		assertThat(log).doesNotContain("answers only direct requests");
	}

	@Test
	void aTemporaryPauseEndsWithTheTenureOfALeaderThatLivesOn() {
		Operator through = startBoth();
		through.post(ROUTE + "pause", null).expect(200);
		this.leader.link.cut(true);
		this.standby.awaitState("default", SessionState.ACTIVE);
		this.leader.link.cut(false);
		this.leader.awaitState("default", SessionState.STANDBY);
		this.standby.close();

		send("readings/1", "first");
		await().until(() -> this.leader.routes.handled.contains("first"));
	}

	@Test
	void aStoredRequestOfFormat1IsAnswered() throws Exception {
		this.leader = start(SessionState.ACTIVE);
		JdbcTemplate sql = new JdbcTemplate(this.database);
		sql.update(
				"INSERT INTO GOBRIDGE_OPERATOR_REQUEST (INBOX_ID, REQUEST_ID, LEASE_NUMBER, IS_WRITE, STEP, CONTENT) "
						+ "SELECT INBOX_ID, 1, LEASE_NUMBER, TRUE, 0, ? FROM GOBRIDGE_SESSION_LEASE",
				fixture("request.json"));
		await().until(() -> sql.update("UPDATE GOBRIDGE_OPERATOR_REQUEST SET STEP = 2 WHERE STEP = 1") == 1);

		byte[] part = await()
			.until(() -> sql.queryForList("SELECT CONTENT FROM GOBRIDGE_OPERATOR_REQUEST WHERE STEP = 3", byte[].class),
					(parts) -> !parts.isEmpty())
			.get(0);
		assertThat(part).isEqualTo(fixture("answer.bin"));
	}

	private static byte[] fixture(String name) throws IOException {
		return new ClassPathResource("released-data/schema-7/" + name).getContentAsByteArray();
	}

	@Test
	void theStricterOfBothReplicasDecides() {
		this.leader = start(SessionState.ACTIVE, "management.endpoint.mqtt.access=read-only",
				"management.endpoint.mqttdeadletters.show-values=never");
		this.standby = start(SessionState.STANDBY, "management.endpoint.mqtt.show-values=never");
		Operator through = this.standby.operator;
		send("readings/1", "bad s3cret");
		String redrive = LETTERS + "/" + through.awaitDeadLetters(1).at("/0/id").asString() + "/redrive";

		assertThat(through.post(ROUTE + "pause", null).expect(403).toString())
			.contains("management.endpoint.mqtt.access");
		assertThat(this.leader.operator.get(ROUTE + "recent").text()).contains("s3cret");
		assertThat(through.get(ROUTE + "recent").expect(200).toString()).doesNotContain("s3cret")
			.contains("management.endpoint.mqtt.show-values");
		assertThat(through.post(redrive, "{}").expect(409).toString()).doesNotContain("s3cret");
		through.post(redrive, "{'payload': 'good'}").expect(403);
		assertThat(routeState(this.leader.operator)).isEqualTo("RUNNING");
		assertThat(this.leader.routes.handled).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aReplicaThatExposesTheEndpointsOnlyByAWildcardForwardsAndTakesNoWrite(boolean onLeader) {
		String[] wildcard = { "management.endpoints.web.exposure.include=*" };
		this.leader = start(SessionState.ACTIVE, onLeader ? wildcard : new String[0]);
		this.standby = start(SessionState.STANDBY, onLeader ? new String[0] : wildcard);
		Operator through = this.standby.operator;

		for (Operator.Answer answer : List.of(through.post(ROUTE + "pause", null),
				through.post(LETTERS, "{'action': 'delete'}"), through.post(LETTERS, "{'action': 'redrive'}"))) {
			assertThat(answer.expect(403).path("message").asString())
				.contains(onLeader ? "is read-only on the leader." : "is read-only.");
		}
		assertThat(routeState(this.leader.operator)).isEqualTo("RUNNING");
		assertThat(through.get(LETTERS + "/run").expect(200).path("run").isNull()).isTrue();
		through.get(ROUTE + "backlog").expect(200);
	}

	@Test
	void noSecretIsStored() {
		Operator through = startBoth();
		send("readings/1", "bad");
		String redrive = LETTERS + "/" + through.awaitDeadLetters(1).at("/0/id").asString() + "/redrive";
		JdbcTemplate sql = new JdbcTemplate(this.database);
		sql.execute("ALTER TABLE GOBRIDGE_OPERATOR_REQUEST ADD CHECK (POSITION(STRINGTOUTF8('s3cret'), CONTENT) = 0 "
				+ "AND POSITION(STRINGTOUTF8('" + Operator.PASSWORD + "'), CONTENT) = 0)");
		send("readings/1", "s3cret");
		await().until(() -> this.leader.routes.handled.contains("s3cret"));

		through.get(ROUTE + "recent").unavailable("NOT_RUN");
		through.awaitLeader();
		this.standby.viewer.get(ROUTE + "recent").expect(200);
		this.standby.viewer.post(redrive, "{'payload': 's3cret'}").expect(403);
		through.post(ROUTE + "resume?access_token=s3cret", null).expect(200);
		for (String address : List.of("tcp://user:s3cret@127.0.0.1", "user:s3cret@127.0.0.1",
				"ws://127.0.0.1?s3cret")) {
			through.post("mqtt/default/purge", "{'confirm': 'old', 'broker': '" + address + "'}").expect(400);
			through.post("mqtt/default/reconcile", "{'broker': '" + address + "'}").expect(400);
		}
	}

	@Test
	void thePreviewOfAPurgeDoesNotInviteAConfirmationThatIsRefused() {
		assertThat(startBoth().post("mqtt/default/purge", "{}").expect(400).path("message").asString())
			.contains("cannot be purged", "Another replica would take the session over")
			.doesNotContain("Confirm it");
	}

	@Test
	void aRouteThatOnlyTheLeaderHasIsOperated() {
		Operator through = startBoth();
		this.leader.bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("tenant/1").topic("readings/#").handler((delivery) -> {
			}).build())
			.join();
		send("readings/1", "bad");
		String id = through.awaitDeadLetters(1).at("/0/id").asString();

		through.post("mqtt/default/routes/-/pause", "{'route': 'tenant/1'}").expect(200);
		through.post("mqtt/default/routes/-/resume", "{'route': 'tenant/1'}").expect(200);
		through.post(LETTERS + "/" + id + "/redrive", "{'targetRoute': 'tenant/1'}").expect(200);
	}

	@Test
	void aRunIsShownAndStoppedOnEveryReplica(CapturedOutput log) {
		Operator through = startBoth();
		send("readings/1", Stream.generate(() -> "bad").limit(200).toArray(String[]::new));
		through.awaitDeadLetters(200);
		this.leader.routes.fixed = true;
		through.post(LETTERS, "{'action': 'stop'}").expect(404);
		through.post(LETTERS, "{'action': 'redrive', 'rate': 0}").expect(400);

		JsonNode begun = through.post(LETTERS, "{'action': 'redrive', 'rate': 1}").expect(202);
		assertThat(begun.path("total").asInt()).isEqualTo(200);
		assertThat(log.getAll().lines()).filteredOn((line) -> line.endsWith("status 202, count 200")).hasSize(2);
		for (String path : List.of(LETTERS, LETTERS + "/summary", LETTERS + "/run")) {
			for (Operator operator : List.of(through, this.leader.operator)) {
				assertThat(operator.get(path).json().at("/run/startedAt")).isEqualTo(begun.path("startedAt"));
			}
		}
		through.post(LETTERS, "{'action': 'delete'}").expect(409);
		through.post(LETTERS, "{'action': 'stop'}").expect(202);
		await().until(() -> through.get(LETTERS + "/run").json().at("/run/state").asString().equals("STOPPED"));
	}

	@Test
	void aRunIsDividedBetweenTheLeadersOfTwoSessions() {
		String[] second = Stream.of("preset=replicated", "url=" + this.broker.url(), "client-id=second")
			.map((key) -> "gobridge.mqtt.sessions.second." + key)
			.toArray(String[]::new);
		startBoth(second);
		SessionEngine.await(this.leader.session("second").stop());
		this.standby.awaitState("second", SessionState.ACTIVE);
		this.leader.session("second").start();
		Operator third = start(SessionState.STANDBY, second).operator;
		send("readings/1", "bad 1", "bad 2", "bad 3");
		send("alarms/1", "bad 4", "bad 5");
		third.awaitDeadLetters(5);
		JsonNode view = third.get("mqtt?view=leader").expect(200).path("sessions");
		assertThat(view.at("/default/leaderName")).isNotEqualTo(view.at("/second/leaderName"));

		third.post(ROUTE + "pause", null).expect(200);
		assertThat(third.post(LETTERS, "{'action': 'redrive', 'route': 'readings'}")
			.expect(409)
			.path("message")
			.asString()).startsWith("Route 'readings' is paused");
		third.post(ROUTE + "resume", null).expect(200);
		await().until(() -> !third.get(LETTERS + "/run").json().at("/run/state").asString("").equals("RUNNING"));

		for (Operator operator : List.of(this.leader.operator, third)) {
			boolean fixed = operator == third;
			this.leader.routes.fixed = fixed;
			this.standby.routes.fixed = fixed;
			JsonNode begun = operator.post(LETTERS, "{'action': 'redrive', 'rate': 50}").expect(202);
			assertThat(List.of(begun.path("total").asInt(), begun.path("rate").asInt())).containsExactly(5, 50);
			for (Operator other : List.of(this.leader.operator, this.standby.operator, third)) {
				JsonNode run = await().until(() -> other.get(LETTERS + "/run").expect(200).path("run"),
						(latest) -> latest.path("state").asString().equals("COMPLETED"));
				assertThat(run.path(fixed ? "succeeded" : "failed").asInt()).isEqualTo(5);
			}
		}
		assertThat(this.leader.routes.handled).containsExactly("bad 1", "bad 2", "bad 3");
		assertThat(this.standby.routes.handled).containsExactly("bad 4", "bad 5");

		// While one session's leader is unreachable, the bulk redrive cannot be shown as
		// completed.
		this.standby.link.cut(true);
		await().untilAsserted(() -> assertThat(third.get(LETTERS + "/run").expect(200).at("/run/state").asString())
			.isEqualTo("STOPPED"));
	}

	@Test
	void aStandbyOfAnExclusiveSessionPassesARedriveToTheLeader() {
		this.database = DatabaseKind.H2.create();
		startBoth("gobridge.mqtt.preset=resilient", "gobridge.mqtt.session.mode=exclusive");
		Operator through = this.standby.operator;
		send("readings/1", "bad");
		String id = through.awaitDeadLetters(1).at("/0/id").asString();
		MqttDeadLetters letters = this.standby.bean(MqttDeadLetters.class);

		// Only the endpoints pass requests on.
		assertThat(letters.redrive(id).join().outcome()).isEqualTo(RedriveResult.Outcome.FAILED);
		assertThatIllegalStateException().isThrownBy(() -> letters.redriveAll(DeadLetterFilter.ALL, 1));
		assertThat(letters.lastRedrives(List.of(id))).isEmpty();
		through.post(LETTERS, "{'action': 'redrive'}").expect(202);
		await().until(() -> !letters.lastRedrives(List.of(id)).isEmpty());
	}

}
