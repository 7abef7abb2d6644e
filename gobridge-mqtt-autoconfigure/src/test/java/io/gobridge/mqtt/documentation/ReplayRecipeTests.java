package io.gobridge.mqtt.documentation;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the commands of the page "Replay" as they stand. With replicas, a standby gets
 * them.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(180)
class ReplayRecipeTests extends PresetFixture {

	private static final String PAGE = "replay.md";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path folder;

	private String address = "";

	private Instant from = Instant.EPOCH;

	private JdbcTemplate database;

	private Readings readings;

	@AutoClose
	private RunningRecipe leader;

	@AutoClose
	private RunningRecipe standby;

	@BeforeEach
	void startService() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "jq", "psql");
		this.database = new JdbcTemplate(postgreSql().dataSource());
		this.database.execute("create table reading (watts int, received_at timestamptz)");
		this.leader = start();
		this.standby = isReplicated() ? start() : null;
		this.address = ((this.standby != null) ? this.standby : this.leader).address();
		this.readings = this.leader.bean(Readings.class);
		this.readings.database = this.database;
	}

	@Test
	void theCommandsReplaceTheWrongRowsAndStopAReplay() throws Exception {
		publish(1, 3);
		awaitRows(3);
		this.from = Instant.now().plusMillis(1).truncatedTo(ChronoUnit.MILLIS);
		await().until(() -> Instant.now().isAfter(this.from));
		this.readings.factor = -1;
		publish(4, 6);
		await().until(this::rows, List.of(-6, -5, -4, 1, 2, 3)::equals);
		this.readings.factor = 1;
		RecipeShell.eventually().until(() -> shell(""), (answer) -> answer.contains("done. This replays 3 messages"));
		repairWhileAHandlerRuns();
		publish(9, 9);
		awaitRows(9);
		RecipeShell.eventually()
			.until(() -> session().at("/inbox/operations/0/state").asString(""), "COMPLETED"::equals);
		assertThat(shell("psql() { false; }\n" + repair() + " || echo failed")).endsWith("failed");
		assertThat(state()).isEqualTo("PAUSED");
		assertThat(shell("post replay '{\"stop\": true}'")).contains("\"replay\":\"STOPPED\"", "\"done\":0");
		shell("post resume '{}'");
		publish(10, 10);
		awaitRows(10);
	}

	/** A row that the running handler wrote after the deletion would be doubled. */
	private void repairWhileAHandlerRuns() throws Exception {
		this.readings.gate = new CountDownLatch(1);
		publish(7, 8);
		this.readings.waiting.join();
		FutureTask<String> recipe = new FutureTask<>(() -> shell(repair()));
		Thread.ofVirtual().start(recipe);
		await().until(this::state, "PAUSED"::equals);
		this.readings.gate.countDown();
		assertThat(recipe.get()).contains("REQUESTED", "RUNNING");
	}

	/** The range begins before the service's first message. */
	@Test
	void redrivenAndExpiredMessagesComeBack() throws Exception {
		this.readings.factor = -1;
		this.readings.refusesSome = true;
		publish(1, 1000);
		MqttDeadLetters letters = this.leader.bean(MqttDeadLetters.class);
		await().until(() -> letters.count() == 50 && rows().size() == 950);
		this.device.publish("meters/1", 1, "1001".getBytes(StandardCharsets.UTF_8),
				(message) -> message.messageExpiryInterval(3));
		await().until(() -> rows().contains(-1001));
		Instant expiry = Instant.now().plusSeconds(3);
		this.readings.factor = 1;
		this.readings.refusesSome = false;
		List<DeadLetterMetadata> waiting = letters.list(DeadLetterFilter.ALL, null, 50);
		waiting.subList(0, 40).forEach((letter) -> letters.redrive(letter.id()).join());
		await().until(() -> Instant.now().isAfter(expiry));
		assertThat(shell(repair())).contains("DELETE 991");
		waiting.subList(40, 50).forEach((letter) -> letters.redrive(letter.id()).join());
		awaitRows(1001);
		assertThat(letters.count()).isZero();
	}

	@Test
	void aRefusalLeavesTheRowsAndTheRoute() throws Exception {
		publish(1, 3);
		awaitRows(3);
		// The erasure comes between the count and its confirmation.
		String erasing = """
				send() { curl -sS -H 'Content-Type: application/json' -d "$2" "$session/routes/$id/$1"; }
				post() {
				  if [ "$1" = pause ]; then
				    token=$(send discard '{"topicFilter": "#"}' | jq .confirm)
				    send discard '{"topicFilter": "#", "confirm": '"$token"'}' >/dev/null
				    until [ "$(send discard '{"topicFilter": "#"}' | jq .count)" = 0 ]; do sleep 0.1; done
				  fi
				  send "$@"
				}
				""";
		assertThat(shell(erasing + repair() + " || echo refused")).contains("no longer complete").endsWith("refused");
		assertThat(state()).isEqualTo("RUNNING");
		assertThat(shell(repair() + " || echo refused")).contains("may be incomplete").endsWith("refused");
		publish(4, 4);
		awaitRows(4);
	}

	private static String repair() {
		return Recipe.block(PAGE, "shell", "psql").strip();
	}

	private RunningRecipe start() {
		TestApplication application = service(Readings.class).properties(Recipe.properties(PAGE, "retention"))
			.mqtt("route.retry.max-retries=0");
		RunningRecipe instance = RunningRecipe.start(application, this.broker, this.folder);
		if (this.address.isEmpty()) {
			this.address = instance.address();
			instance.awaitActive();
		}
		return instance;
	}

	private JsonNode session() throws Exception {
		return new Actuator(this.leader.port(), null).get("mqtt/default");
	}

	private String state() throws Exception {
		return session().at("/routes/0/state").asString();
	}

	private void publish(int first, int last) {
		IntStream.rangeClosed(first, last).forEach((watts) -> this.device.publish("meters/1", 1, "" + watts));
	}

	private List<Integer> rows() {
		return this.database.queryForList("select watts from reading order by watts", Integer.class);
	}

	/** Waits until each reading up to a number has one right row. */
	private void awaitRows(int last) {
		await().until(this::rows, IntStream.rangeClosed(1, last).boxed().toList()::equals);
	}

	/** Runs the page's first commands, which define the names, and then the script. */
	private String shell(String script) throws Exception {
		String uri = RunningRecipe.url(postgreSql()).replace("jdbc:postgresql://", "postgresql://app@");
		return RecipeShell.run(this.folder,
				(Recipe.block(PAGE, "shell", "post()") + "\n" + script).replace("localhost:8080", this.address)
					.replace("2026-05-01T09:00:00Z", this.from.toString())
					.replace("psql ", "psql " + uri + " "));
	}

	static class Readings {

		final CompletableFuture<Void> waiting = new CompletableFuture<>();

		volatile CountDownLatch gate = new CountDownLatch(0);

		volatile JdbcTemplate database;

		volatile int factor = 1;

		volatile boolean refusesSome;

		@MqttRoute(id = "temperatures", topic = "meters/+")
		void store(int watts, MqttDelivery delivery) throws InterruptedException {
			if (this.gate.getCount() > 0) {
				this.waiting.complete(null);
				this.gate.await();
			}
			Assert.isTrue(!this.refusesSome || watts % 20 != 0, "A bug");
			this.database.update("insert into reading values (?, ?)", watts * this.factor,
					delivery.receivedAt().atOffset(ZoneOffset.UTC));
		}

	}

}
