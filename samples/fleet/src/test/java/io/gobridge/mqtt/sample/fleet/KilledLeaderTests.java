package io.gobridge.mqtt.sample.fleet;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.test.util.TestSocketUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The sample as its one command starts it: three instances on PostgreSQL, of which the
 * leader is killed.
 */
@EnabledIf(value = "postgreSqlIsInstalled", disabledReason = "there is no /usr/lib/postgresql")
@Tag("slow")
class KilledLeaderTests {

	private static final Duration PATIENCE = Duration.ofSeconds(180);

	private final HttpClient client = HttpClient.newHttpClient();

	private final int port = TestSocketUtils.findAvailableTcpPort();

	@TempDir
	Path folder;

	private Process script;

	static boolean postgreSqlIsInstalled() {
		return new File("/usr/lib/postgresql").isDirectory();
	}

	@BeforeEach
	void start() throws IOException {
		ProcessBuilder builder = new ProcessBuilder("./fleet.sh").redirectErrorStream(true)
			.redirectOutput(this.folder.resolve("log").toFile());
		builder.environment()
			.putAll(Map.of("FLEET_CLASSPATH", System.getProperty("java.class.path"), "JAVA_HOME",
					System.getProperty("java.home"), "SERVER_PORT", Integer.toString(this.port)));
		this.script = builder.start();
	}

	@AfterEach
	void stop() throws InterruptedException {
		this.script.destroy();
		assertThat(this.script.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
	}

	@Test
	void anotherInstanceLeadsAndEveryMessageIsHandled() {
		FleetController.Instance killed = await().atMost(PATIENCE)
			.failFast(() -> assertThat(this.script.isAlive()).as(log()).isTrue())
			.until(() -> fleet().filter((fleet) -> fleet.instances().size() == 3).flatMap(KilledLeaderTests::leader),
					Optional::isPresent)
			.orElseThrow();
		ProcessHandle.of(killed.pid()).orElseThrow().destroyForcibly();
		OffsetDateTime at = OffsetDateTime.now();
		await().atMost(PATIENCE)
			.until(() -> fleet().filter((fleet) -> handledUntil(at, fleet))
				.flatMap(KilledLeaderTests::leader)
				.filter((leader) -> !leader.name().equals(killed.name()))
				.isPresent());
	}

	private static boolean handledUntil(OffsetDateTime at, FleetController.Fleet fleet) {
		return fleet.messages()
			.stream()
			.filter((count) -> count.instance() == null)
			.allMatch((count) -> count.first().isAfter(at));
	}

	/** The instance that leads and has handled what is for the leader. */
	private static Optional<FleetController.Instance> leader(FleetController.Fleet fleet) {
		return fleet.instances()
			.stream()
			.filter((instance) -> instance.leader() && fleet.messages()
				.stream()
				.anyMatch(
						(count) -> count.topic().equals("fleet/exclusive") && instance.name().equals(count.instance())))
			.findAny();
	}

	/** What the page is told, once there is one. */
	private Optional<FleetController.Fleet> fleet() throws InterruptedException {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + this.port + "/fleet")).build();
		try {
			String body = this.client.send(request, BodyHandlers.ofString()).body();
			return Optional.of(JsonMapper.shared().readValue(body, FleetController.Fleet.class));
		}
		catch (IOException ex) {
			return Optional.empty();
		}
	}

	private String log() throws IOException {
		return Files.readString(this.folder.resolve("log"));
	}

}
