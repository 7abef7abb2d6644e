package io.gobridge.mqtt.documentation;

import java.net.URI;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.PostgreSql;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the example on the page "Replicas" in which every replica pushes live values to
 * browsers.
 */
@EnabledIfMosquitto
@Tag("slow")
class LiveValuesRecipeTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path folder;

	@Test
	void everyReplicaPushesValuesWithoutADiskWhileOnlyTheLeaderStoresThem() throws Exception {
		assumeTrue(PostgreSql.isInstalled(), "PostgreSQL is not installed");
		try (URLClassLoader recipe = Recipe.compile(this.folder,
				Recipe.block("replicas.md", "java", "class LiveValues"));
				PostgreSql database = PostgreSql.shared();
				RunningRecipe leader = start(database, recipe)) {
			leader.awaitState(SessionState.ACTIVE);
			try (RunningRecipe standby = start(database, recipe)) {
				standby.awaitState(SessionState.STANDBY);
				List<List<String>> browsers = List.of(watch(leader), watch(standby));

				this.device.publish("sensors/roof/temperature", 1, "unreadable");
				this.device.publish("sensors/roof/temperature", 1, "{\"celsius\": 21.5}");

				await().untilAsserted(() -> {
					assertThat(browsers).allSatisfy((lines) -> assertThat(lines)
						.containsOnlyOnce("data: {\"site\":\"roof\",\"celsius\":21.5}"));
					assertThat(leader.bean(Readings.class).stored).containsOnlyOnce("unreadable",
							"{\"celsius\": 21.5}");
					assertThat(standby.bean(MeterRegistry.class)
						.get("gobridge.mqtt.losses")
						.tags("session", "live", "kind", "failure-dropped")
						.functionCounter()
						.count()).isOne();
				});
				assertThat(standby.bean(Readings.class).stored).isEmpty();
			}
		}
		assertThat(this.folder.resolve(".gobridge")).doesNotExist();
	}

	private RunningRecipe start(PostgreSql database, ClassLoader recipe) throws Exception {
		return RunningRecipe
			.start(RunningRecipe.replicated(database, Readings.class, recipe.loadClass(Recipe.PACKAGE + ".LiveValues"))
				.properties(Recipe.properties("replicas.md", "sessions.live")), this.broker, this.folder);
	}

	/**
	 * Opens the replica's server-sent event stream and waits for a first value. Returns a
	 * list to which further lines are added as they arrive.
	 */
	private List<String> watch(RunningRecipe replica) {
		replica.awaitActive("live");
		List<String> lines = new CopyOnWriteArrayList<>();
		HttpClient.newHttpClient()
			.sendAsync(HttpRequest.newBuilder(URI.create("http://" + replica.address() + "/live")).build(),
					BodyHandlers.ofLines())
			.thenAcceptAsync((response) -> response.body().forEach(lines::add), (task) -> new Thread(task).start());
		await().until(() -> {
			this.device.publish("sensors/cellar/temperature", 1, "{\"celsius\": 0}");
			return !lines.isEmpty();
		});
		return lines;
	}

	static class Readings {

		final List<String> stored = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "temperatures", topic = "sensors/+/temperature")
		void store(String reading) {
			this.stored.add(reading);
		}

	}

}
