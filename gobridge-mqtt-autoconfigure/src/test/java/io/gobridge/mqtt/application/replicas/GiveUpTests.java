package io.gobridge.mqtt.application.replicas;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.replicas.Operator.LETTERS;
import static io.gobridge.mqtt.application.replicas.Operator.ROUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the operator's {@code give-up} request, sent through a standby replica. It ends
 * an inferred outage, in which a route waits because the messages of most devices fail.
 * The tests share the replicas, and register their own routes on the leader.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(180)
@TestInstance(Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class GiveUpTests {

	private static final int DEVICES = 10;

	private static final String CAUSE = IllegalStateException.class.getName();

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private MosquittoBroker broker;

	private TestClient device;

	private OperatedReplica leader;

	private OperatedReplica standby;

	private Operator through;

	@BeforeAll
	void start(@TempDir Path directory) {
		this.broker = MosquittoBroker.run();
		this.device = TestClient.connect(this.broker.port());
		DataSource database = DatabaseKind.H2.create();
		String[] properties = Stream
			.of(session("second", "route.isolate-failures=false"), session("storeless", "dead-letter.store=none"),
					// By default, a route waits five minutes before it tests whether bad
					// messages are the cause of an outage.
					session("impatient", "route.outage-test-interval=1s"),
					Stream.of("management.endpoints.web.exposure.include=mqtt,mqttdeadletters,health",
							"management.endpoint.health.show-details=always"))
			.flatMap(Function.identity())
			.toArray(String[]::new);
		this.leader = new OperatedReplica(this.broker.url(), database, directory.resolve("leader"), properties);
		Stream.of("default", "second", "storeless", "impatient")
			.forEach((name) -> this.leader.awaitState(name, SessionState.ACTIVE));
		this.standby = new OperatedReplica(this.broker.url(), database, directory.resolve("standby"), properties)
			.awaitState("default", SessionState.STANDBY);
		this.through = this.standby.operator;
	}

	private Stream<String> session(String name, String setting) {
		return Stream
			.of("preset=replicated", "url=" + this.broker.url(), "client-id=" + name, "route.retry.max-retries=0",
					setting)
			.map((key) -> "gobridge.mqtt.sessions." + name + "." + key);
	}

	@AfterAll
	void close() {
		Stream.of(this.standby, this.leader).filter(Objects::nonNull).forEach(OperatedReplica::close);
		this.device.close();
		this.broker.close();
	}

	@Test
	void oneRequestLetsTheRouteContinue(CapturedOutput log) {
		String path = stall("default", "meters", OnFailure.DEFAULT);
		long backlog = await().until(() -> backlog("default", "meters"), (size) -> size > 2 * DEVICES);
		assertThat(handled("meters")).isZero();

		JsonNode answer = this.through.post(path + "give-up", null).expect(202);

		assertThat(answer.at("/cause/exceptionClass").asString()).isEqualTo(CAUSE);
		assertThat(answer.at("/cause/line").asString()).contains("GiveUpTests.java:");
		assertThat(answer.path("drops").asBoolean()).isFalse();
		assertThat(answer.path("backlog").asLong()).isBetween(backlog, 3L * DEVICES);
		awaitFlow("default", "meters", 2 * DEVICES);
		assertThat(log.getAll().lines()).as("the lines of standby and leader")
			.filteredOn((line) -> line.contains("User 'operator' sent POST '" + path + "give-up': status 202"))
			.hasSize(2)
			.anyMatch((line) -> line.endsWith(", count " + answer.path("backlog")));
		assertThat(refusal(path)).contains("has no messages that wait for an inferred outage");
	}

	@Test
	void theProblemHasTheStackAndItsTextsOnlyForThoseWhoSeeValues() {
		stall("default", "valves", OnFailure.DEFAULT);

		JsonNode problem = problem(this.through, "default", "valves");
		assertThat(problem.at("/cause/exceptionClass").asString()).isEqualTo(CAUSE);
		assertThat(problem.path("causes").valueStream()).map((cause) -> cause.path("message").asString())
			.containsExactly("Cannot store s3cret", "Cannot read s3cret");
		assertThat(problem.at("/causes/1/frames/0")).isEqualTo(problem.at("/cause/line"));
		JsonNode masked = problem(this.standby.viewer, "default", "valves");
		assertThat(masked.at("/causes/1/frames")).isEqualTo(problem.at("/causes/1/frames"));
		assertThat(masked.toString()).doesNotContain("s3cret");
		assertThat(this.leader.operator.get("health").text()).contains("valves").doesNotContain("s3cret");
	}

	@Test
	void anotherCauseOrAPauseIsRefused() {
		String path = stall("default", "pumps", OnFailure.DEFAULT);
		String seen = problem(this.through, "default", "pumps").at("/giveUp/confirm").asString();

		JsonNode refusal = this.through.post(path + "give-up", "{'confirm': '" + CAUSE + " at A.b(A.java:1)'}")
			.expect(400);
		assertThat(refusal.path("message").asString()).contains("Nothing was done", "another cause");
		assertThat(refusal.path("confirm").asString()).isEqualTo(seen);
		this.through.post(path + "give-up", "{'topicFilter': 'pumps/1'}").expect(400);
		this.through.post(path + "pause", null).expect(200);
		assertThat(refusal(path)).contains("Resume it first");
		this.through.post(path + "resume", null).expect(200);
		assertThat(handled("pumps")).isZero();

		this.through.post(path + "give-up", "{'confirm': '" + seen + "'}").expect(202);
		awaitFlow("default", "pumps", 2 * DEVICES);
	}

	@ParameterizedTest
	@CsvSource({ "default,doors,DROP", "storeless,gates,DEFAULT" })
	void aLossHasToBeConfirmed(String session, String route, OnFailure onFailure) {
		String path = stall(session, route, onFailure);
		assertThat(problem(this.through, session, route).at("/giveUp/drops").asBoolean()).isTrue();

		JsonNode question = this.through.post(path + "give-up", null).expect(400);
		assertThat(question.path("message").asString()).contains("Nothing was done", "drops for good");
		assertThat(handled(route)).isZero();

		this.through.post(path + "give-up", "{'confirm': '" + question.path("confirm").asString() + "'}").expect(202);
		awaitFlow(session, route, 0);
	}

	@Test
	void aRecognizedOutageIsRefused() {
		register(MqttRouteDefinition.builder("invoices").topic("invoices/+").handler((delivery) -> {
			throw new UncheckedIOException(new ConnectException("refused"));
		}).build());
		sendFromAll("invoices", "1");
		await().until(() -> !problem(this.through, "default", "invoices").isMissingNode());

		assertThat(problem(this.through, "default", "invoices").path("giveUp").isNull()).isTrue();
		assertThat(refusal("mqtt/default/routes/invoices/")).contains("Restore it", "#outage");
	}

	@Test
	void givingUpWithoutAnOutageIsRefused() {
		assertThat(refusal(ROUTE)).contains("Skip or discard");
		assertThat(refusal("mqtt/second/routes/alarms/")).contains("route.isolate-failures");
		this.through.post("mqtt/default/routes/gone/give-up", null).expect(404);
		this.through.post("mqtt/default/routes/alarms/give-up", null).expect(404);
	}

	@Test
	void aRouteListsTheCauseThatItsTestHasBlamed() {
		register("impatient", "lamps", OnFailure.DEFAULT);
		sendFromAll("lamps", "s3cret", "s3cret", "good");
		awaitFlow("impatient", "lamps", 2 * DEVICES);

		assertThat(entry(this.through, "impatient", "/routes", "id", "lamps").path("blamedCauses")).singleElement()
			.satisfies((blamed) -> {
				assertThat(blamed.at("/cause/exceptionClass").asString()).isEqualTo(CAUSE);
				assertThat(blamed.at("/cause/line").asString()).contains("GiveUpTests.java:");
				assertThat(Instant.parse(blamed.path("since").asString()))
					.isBeforeOrEqualTo(Instant.parse(blamed.path("lastSeen").asString()));
			});
	}

	/**
	 * Registers a route and makes it infer an outage: each device sends two bad messages,
	 * then a good one. Returns the route's path in the endpoint.
	 */
	private String stall(String session, String route, OnFailure onFailure) {
		register(session, route, onFailure);
		sendFromAll(route, "s3cret", "s3cret", "good");
		// Waits for all messages, since give-up applies only to those that have already
		// arrived.
		await().until(() -> this.leader.operator.get("mqtt/%s/routes/%s/recent".formatted(session, route))
			.json()
			.path("messages")
			.size() == 3 * DEVICES);
		await().until(() -> problem(this.through, session, route).path("giveUp").isObject());
		return "mqtt/%s/routes/%s/".formatted(session, route);
	}

	private void register(String session, String route, OnFailure onFailure) {
		register(MqttRouteDefinition.builder(route)
			.session(session)
			.topic(route + "/+")
			.onFailure(onFailure)
			.onOutage(OnOutage.WAIT)
			.handler((delivery) -> store(route, new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build());
	}

	private void register(MqttRouteDefinition route) {
		this.leader.bean(MqttRouteRegistry.class).register(route).join();
	}

	private void store(String route, String payload) {
		if (!payload.equals("good")) {
			throw new IllegalStateException("Cannot store " + payload,
					new ArithmeticException("Cannot read " + payload));
		}
		this.handled.add(route);
	}

	private void sendFromAll(String route, String... payloads) {
		for (String payload : payloads) {
			IntStream.range(0, DEVICES).forEach((id) -> this.device.publish(route + "/" + id, 1, payload));
		}
	}

	private long handled(String route) {
		return this.handled.stream().filter(route::equals).count();
	}

	private void awaitFlow(String session, String route, int deadLetters) {
		await().until(() -> backlog(session, route) == 0 && handled(route) == DEVICES
				&& problem(this.through, session, route).isMissingNode());
		await()
			.until(() -> this.through.get(LETTERS + "?route=" + route).json().path("matching").asInt() == deadLetters);
	}

	private long backlog(String session, String route) {
		return entry(this.through, session, "/inbox/routes", "id", route).path("backlog").asLong(-1);
	}

	private String refusal(String path) {
		return this.through.post(path + "give-up", null).expect(409).path("message").asString();
	}

	private static JsonNode problem(Operator user, String session, String route) {
		return entry(user, session, "/degraded", "subject", route);
	}

	private static JsonNode entry(Operator user, String session, String list, String field, String value) {
		return await().until(() -> user.get("mqtt/" + session + "?view=leader"), (answer) -> answer.status() == 200)
			.json()
			.at(list)
			.valueStream()
			.filter((entry) -> entry.path(field).asString().equals(value))
			.findFirst()
			.orElse(MissingNode.getInstance());
	}

}
