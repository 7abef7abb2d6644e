package io.gobridge.mqtt.documentation;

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
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;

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

	@Test
	void theCommandsReplaceTheWrongRowsAndStopAReplay() throws Exception {
		RecipeShell.assumeInstalled(this.folder, "jq", "psql");
		JdbcTemplate database = new JdbcTemplate(postgreSql().dataSource());
		database.execute("create table reading (watts int, received_at timestamptz)");
		try (RunningRecipe leader = start(); RunningRecipe standby = isReplicated() ? start() : null) {
			this.address = ((standby != null) ? standby : leader).address();
			Readings readings = leader.bean(Readings.class);
			readings.database = database;
			publish(1, 3);
			await().until(() -> rows(database), List.of(1, 2, 3)::equals);
			this.from = Instant.now().plusMillis(1).truncatedTo(ChronoUnit.MILLIS);
			await().until(() -> Instant.now().isAfter(this.from));
			readings.factor = -1;
			publish(4, 6);
			await().until(() -> rows(database), List.of(-6, -5, -4, 1, 2, 3)::equals);
			readings.factor = 1;

			RecipeShell.eventually()
				.until(() -> shell(""), (answer) -> answer.contains("done. This replays 3 messages"));
			repairWhileAHandlerRuns(readings);
			publish(9, 9);
			await().until(() -> rows(database), List.of(1, 2, 3, 4, 5, 6, 7, 8, 9)::equals);

			String replay = Recipe.block(PAGE, "shell", "psql").replaceAll(" &&\n.*", "");
			RecipeShell.eventually().until(() -> firstOperation(leader), "COMPLETED"::equals);
			shell(replay);
			assertThat(shell(Recipe.block(PAGE, "shell", "stop"))).contains("\"replay\":\"STOPPED\"", "\"done\":0");
			// A range that begins before the kept messages deletes no row.
			this.from = this.from.minusSeconds(3600);
			assertThat(shell(Recipe.block(PAGE, "shell", "psql").strip() + " || echo refused")).contains("refused");
			shell(Recipe.block(PAGE, "shell", "stop"));
			shell("post resume '{}'");
			publish(10, 10);
			await().until(() -> rows(database).contains(10));
			assertThat(rows(database)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
		}
	}

	/** A row that the running handler wrote after the deletion would be doubled. */
	private void repairWhileAHandlerRuns(Readings readings) throws Exception {
		readings.gate = new CountDownLatch(1);
		publish(7, 8);
		readings.waiting.join();
		// The recipe's sleep tells that it waits for the handler.
		FutureTask<String> recipe = new FutureTask<>(
				() -> shell("sleep() { touch waits; }\n" + Recipe.block(PAGE, "shell", "psql")));
		Thread.ofVirtual().start(recipe);
		await().until(this.folder.resolve("waits").toFile()::exists);
		readings.gate.countDown();
		assertThat(recipe.get()).contains("REQUESTED", "RUNNING");
	}

	private RunningRecipe start() {
		TestApplication application = service(Readings.class).properties(Recipe.properties(PAGE, "retention"));
		RunningRecipe instance = RunningRecipe.start(application, this.broker, this.folder);
		if (this.address.isEmpty()) {
			this.address = instance.address();
			instance.awaitActive();
		}
		return instance;
	}

	private static String firstOperation(RunningRecipe service) throws Exception {
		return new Actuator(service.port(), null).get("mqtt/default").at("/inbox/operations/0/state").asString("");
	}

	private void publish(int first, int last) {
		IntStream.rangeClosed(first, last).forEach((watts) -> this.device.publish("meters/1", 1, "" + watts));
	}

	private static List<Integer> rows(JdbcTemplate database) {
		return database.queryForList("select watts from reading order by watts", Integer.class);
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

		@MqttRoute(id = "telemetry", topic = "meters/+")
		void store(int watts, MqttDelivery delivery) throws InterruptedException {
			if (this.gate.getCount() > 0) {
				this.waiting.complete(null);
				this.gate.await();
			}
			this.database.update("insert into reading values (?, ?)", watts * this.factor,
					delivery.receivedAt().atOffset(ZoneOffset.UTC));
		}

	}

}
