package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.ConfigurableApplicationContext;

import static io.gobridge.mqtt.documentation.RecipeShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs every HTTP request of the runbooks through a round-robin load balancer in front of
 * three replicas. Running a command of one or two requests three times sends each request
 * to each replica. With {@code resilient}, all requests go to the only instance.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(300)
@Tag("slow")
class RunbookCommandsTests extends PresetFixture {

	private static final String PAGE = "operations/runbooks.md";

	private static final String EACH = "unique_by(.replicaName)";

	/** The runbooks' commands that have not run yet. */
	private final List<String> commands = new ArrayList<>(Snippet.of("shell", "bash")
		.stream()
		.filter((snippet) -> Path.of(snippet.page()).endsWith(PAGE) && snippet.text().contains("/actuator/"))
		.map(Snippet::text)
		.toList());

	private final List<ConfigurableApplicationContext> replicas = new ArrayList<>();

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient device = TestClient.connect(this.broker.port());

	private final PostgreSql database = PostgreSql.start();

	@TempDir
	Path folder;

	private HaProxy balancer;

	@BeforeAll
	static void requirePrograms() throws Exception {
		assumeTrue(HaProxy.isInstalled(), "HAProxy is not installed");
		assumeTrue(new ProcessBuilder("sh", "-c", "command -v curl && command -v jq").start().waitFor() == 0,
				"curl or jq is not installed");
	}

	@AfterEach
	void stop() {
		if (this.balancer != null) {
			this.balancer.close();
		}
		for (int i = this.replicas.size() - 1; i >= 0; i--) {
			this.replicas.get(i).getBean(Routes.class).released.countDown();
			this.replicas.get(i).close();
		}
		this.database.close();
		this.device.close();
		this.broker.close();
	}

	@Test
	void everyCommandGivesTheLeadersAnswerThroughAnyReplica() throws Exception {
		// Leaves a session at the broker, as another library would. The leader then needs
		// a baseline: a list of that session's topic filters.
		TestClient.connect(this.broker.port(), "telemetry", (connect) -> connect.sessionExpiryInterval(3600)).close();
		start(SessionState.MIGRATION_REQUIRED);
		if (isReplicated()) {
			start(SessionState.STANDBY);
			start(SessionState.STANDBY);
		}
		this.balancer = new HaProxy(isReplicated() ? List.of(address(1), address(2), address(0)) : List.of(address(0)),
				this.folder);

		giveABaseline();
		if (isReplicated()) {
			askEachInTurn();
		}
		redrive();
		skip();
		giveUp();
		pauseAndResume();
		resumeAnOldId();
		causeTrouble();
		askEachInstance();
		this.commands.forEach(this::assertReadsTheLeader);
		if (isReplicated()) {
			askWithoutTheDatabase();
		}
	}

	private void askWithoutTheDatabase() throws IOException {
		String overview = Recipe.block(PAGE, "shell", "leaderProblem");
		this.database.stop();
		try {
			eventually().untilAsserted(() -> assertThat(run(overview, address(0))).contains("LEASE_LAPSED"));
			for (int i = 0; i < 3; i++) {
				assertThat(run(overview, this.balancer.address())).contains("\"leaderProblem\": \"");
			}
			assertThat(run(Recipe.block(PAGE, "shell", ".inbox.unrouted"), this.balancer.address()))
				.as("no figure of a standby")
				.contains("503")
				.hasLineCount(1);
		}
		finally {
			this.database.startAgain();
		}
	}

	/**
	 * Posts the broker session's topic filters (the baseline). That can succeed only
	 * once, so it is sent when the load balancer's next server is a standby.
	 */
	private void giveABaseline() throws Exception {
		assertThat(assertReadsTheLeader(take(".reconcile.migration"))).contains("waysOut");
		run(take("ledger/baseline"), this.balancer.address());
		await().until(() -> leader(MqttSession.class).state() == SessionState.ACTIVE);
	}

	private void askEachInTurn() throws IOException {
		String command = Recipe.block("replicas.md", "shell", "answeredBy");
		assertThat(JsonMapper.shared()
			.readerFor(JsonNode.class)
			.<JsonNode>readValues(run(command.repeat(3), this.balancer.address()))
			.readAll()).allSatisfy((view) -> assertThat(view.path("state").asString()).isEqualTo("ACTIVE"))
			.map((view) -> view.path("answeredBy").asString())
			.hasSize(3)
			.doesNotHaveDuplicates();
	}

	private void redrive() throws Exception {
		String command = take("\"redrive\"");
		Routes routes = leader(Routes.class);
		assertActsAsOnTheLeader("\"total\":1", (address) -> {
			routes.failures.set(1);
			this.device.publish("sensors/1/temperature", 1, "21");
			await().until(() -> leader(MqttDeadLetters.class).count() == 1);
			String output = run(command, address);
			eventually().until(() -> query("mqttdeadletters", "[.stored, .run.state]").equals("[0,\"COMPLETED\"]"));
			// Compares only action and total, since the other fields depend on the
			// redrive's progress.
			return JsonMapper.shared().readTree(output).asObject().retain("action", "total").toString();
		});
		assertThat(routes.handled).hasValue(4);
	}

	private void skip() throws Exception {
		String command = take("/skip");
		assertActsAsOnTheLeader("deadLetter", (address) -> {
			long before = leader(MqttDeadLetters.class).count();
			String output = run(command.replace("\"5\"", hang()), address);
			assertThat(leader(MqttDeadLetters.class).count()).as(output).isEqualTo(before + 1);
			await().until(() -> leader(MqttSession.class).snapshot().degradations().isEmpty());
			return output.replaceAll("(\"(deadLetter|skipped)\":)\"\\w+\"", "$1");
		});
	}

	private void giveUp() throws IOException {
		for (String reading : List.of("bad", "bad", "21")) {
			for (int sensor = 0; sensor < 10; sensor++) {
				this.device.publish("sensors/" + sensor + "/temperature", 1, reading);
			}
		}
		// Waits for all 30 messages, plus eight from earlier steps, since give-up affects
		// only messages that have arrived.
		eventually().until(() -> query("mqtt/default/routes/telemetry/recent", ".messages | length").equals("38")
				&& !query("mqtt/default", ".degraded[].giveUp // empty").isEmpty());
		assertThat(run(take("/give-up"), address(isReplicated() ? 1 : 0))).contains("REQUESTED",
				"IllegalStateException");
		await().until(() -> leader(Routes.class).handled.get() == 4 + 10);
	}

	private void pauseAndResume() throws Exception {
		String look = "curl -s " + address(0) + "/actuator/mqtt/default"
				+ " | jq -j '.routes[] | select(.id == \"telemetry\") | \"leader: \" + .state'\n";
		String command = take("/pause").replace("# After the repair:\n", look) + look;
		assertActsAsOnTheLeader("leader: PAUSED", (address) -> run(command, address));
	}

	private void resumeAnOldId() throws Exception {
		String command = take("old-id");
		MqttRouteRegistry registry = leader(MqttRouteRegistry.class);
		assertActsAsOnTheLeader("old-id", (address) -> {
			registry
				.register(MqttRouteDefinition.builder("old-id").topic("invoices").handler((MqttDelivery ignored) -> {
				}).build())
				.join();
			assertThat(run("curl -s -H 'Content-Type: application/json' -d '{\"persist\": true}' "
					+ "localhost:8080/actuator/mqtt/default/routes/old-id/pause", address(0)))
				.contains("PAUSED");
			registry.unregister("old-id").join();
			String output = run(command, address);
			assertThat(run(command, address(0))).as("no pause is left").isEmpty();
			return output;
		});
	}

	/**
	 * Causes problems that only the leader knows of, so that a standby's own answer would
	 * differ from the leader's.
	 */
	private void causeTrouble() {
		this.device.publish("invoices", 1, "1");
		this.device.publish("meters/1", 1, "1");
		this.device.publish("meters/2", 1, new byte[17 << 20]);
		hang();
		eventually().untilAsserted(() -> assertThat(query("mqtt/default", "[.degraded, .routes[].heldKeys, .losses]"))
			.contains("OUTAGE", "RETRY", "poison"));
	}

	private void askEachInstance() {
		List<String> perInstance = this.commands.stream().filter((command) -> command.contains(EACH)).toList();
		this.commands.removeAll(perInstance);
		StringBuilder all = new StringBuilder();
		for (String command : perInstance) {
			// Retries the comparison, since the leader's problems may change between the
			// requests.
			eventually().untilAsserted(() -> {
				String output = run(command, this.balancer.address());
				for (int i = 0; i < this.replicas.size(); i++) {
					assertThat(output).contains(run(command, address(i)));
				}
				assertThat(output.lines().filter((line) -> line.matches("[\\[{].*"))).as(output)
					.hasSameSizeAs(this.replicas);
				all.append(output);
			});
		}
		assertThat(all).contains(isReplicated() ? "STANDBY" : "DEGRADED", "STUCK_HANDLER", "poison");
	}

	/**
	 * Publishes a message whose handler hangs. Returns the message's id as JSON, once the
	 * endpoint reports the stuck handler.
	 */
	private String hang() {
		this.device.publish("sensors/1/temperature", 1, "hang");
		return eventually().until(() -> query("mqtt/default", ".degraded[].skip.message // empty"),
				(id) -> !id.isEmpty());
	}

	/**
	 * Checks that a command prints the same through each replica as at the leader.
	 * Retries, since the leader's state may change between the requests.
	 */
	private String assertReadsTheLeader(String command) {
		List<String> outputs = new ArrayList<>();
		eventually().untilAsserted(() -> {
			outputs.clear();
			for (int i = 0; i < 3; i++) {
				outputs.add(run(command, this.balancer.address()));
			}
			assertThat(outputs).as(command).containsOnly(run(command.replace("?view=leader", ""), address(0)));
		});
		assertThat(outputs.get(0)).as(command).doesNotContain("curl: ", "jq: ", "bash: ");
		return outputs.get(0);
	}

	private void assertActsAsOnTheLeader(String expected, Action action) throws Exception {
		String direct = action.run(address(0));
		assertThat(direct).contains(expected);
		for (int i = 0; i < 3; i++) {
			assertThat(action.run(this.balancer.address())).isEqualTo(direct);
		}
	}

	private String take(String marker) {
		String command = Recipe.block(PAGE, "shell", marker);
		this.commands.remove(command);
		return command;
	}

	private String query(String path, String filter) throws IOException {
		return run("curl -s localhost:8080/actuator/%s | jq -c '%s'".formatted(path, filter), address(0)).strip();
	}

	/**
	 * Runs a command against an address, and returns its output with times and durations
	 * masked.
	 */
	private String run(String command, String address) throws IOException {
		// Leaves out the nc and df lines, which check the broker's host and the disk, and
		// call no replica.
		String script = command.replaceAll("(?m)^(nc|df) .*", "").replace("localhost:8080", address);
		assertThat(script).as("stays on this machine").doesNotContain("example.org");
		ProcessBuilder shell = new ProcessBuilder("bash", "-c", script);
		shell.environment().put("no_proxy", "127.0.0.1");
		return new String(shell.redirectErrorStream(true).start().getInputStream().readAllBytes(),
				StandardCharsets.UTF_8)
			.replaceAll("\\d{4}-[\\d-]+T[\\d:.]+Z|PT[\\d.HMS]+", "<time>");
	}

	private void start(SessionState expected) {
		ConfigurableApplicationContext replica = RunningRecipe.application(Routes.class)
			.properties(Recipe.properties("observability.md", "exposure"))
			.properties("spring.datasource.url=" + ((PGSimpleDataSource) this.database.dataSource()).getUrl(),
					"spring.datasource.username=app", "management.endpoint.health.show-details=always",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.client-id=telemetry",
					"gobridge.mqtt.preset=" + this.preset, "gobridge.mqtt.store.path=" + this.folder.resolve("store"),
					"gobridge.mqtt.jdbc.initialize-schema=always",
					// Makes failures show at once, and last for the rest of the test.
					"gobridge.mqtt.route.stuck-after=500ms", "gobridge.mqtt.routes.telemetry.retry.max-retries=0",
					"gobridge.mqtt.routes.meters.retry.initial-interval=1h",
					"gobridge.mqtt.routes.meters.retry.max-interval=1h")
			.start()
			.context();
		this.replicas.add(replica);
		await().until(() -> replica.getBean(MqttSession.class).state() == expected);
	}

	private String address(int replica) {
		return "127.0.0.1:" + this.replicas.get(replica).getEnvironment().getProperty("local.server.port");
	}

	private <T> T leader(Class<T> bean) {
		return this.replicas.get(0).getBean(bean);
	}

	/**
	 * Prepares a command that changes state, runs it against an address, and returns its
	 * output.
	 */
	private interface Action {

		String run(String address) throws Exception;

	}

	static class Routes {

		final AtomicInteger failures = new AtomicInteger();

		final AtomicInteger handled = new AtomicInteger();

		final CountDownLatch released = new CountDownLatch(1);

		@MqttRoute(id = "telemetry", topic = "sensors/+/temperature")
		void store(String reading) throws InterruptedException {
			if (reading.equals("hang")) {
				this.released.await();
			}
			if (reading.equals("bad") || this.failures.getAndSet(0) > 0) {
				throw new IllegalStateException();
			}
			this.handled.incrementAndGet();
		}

		@MqttRoute(id = "invoices", topic = "invoices")
		void bill(String invoice) throws ConnectException {
			throw new ConnectException("refused");
		}

		@MqttRoute(id = "meters", topic = "meters/+")
		void read(String reading) {
			throw new IllegalStateException();
		}

	}

}
