package io.gobridge.mqtt.application.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests handlers that end their own process, such as with {@code System.exit}, on a stock
 * Mosquitto and PostgreSQL.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(600)
@Tag("slow")
class HandlerExitTests {

	private static final String DEAD_LETTER = "is kept as dead letter";

	private static final String SUSPECTS = "in a handler";

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient publisher = TestClient.connect(this.broker.port());

	private final PostgreSql database = PostgreSql.shared();

	private final Set<String> rows = ConcurrentHashMap.newKeySet();

	private final List<ChildProcess> lives = new ArrayList<>();

	private final List<String> settings = new ArrayList<>();

	@AfterEach
	void stop() {
		this.lives.forEach(ChildProcess::close);
		this.publisher.close();
		this.broker.close();
		this.database.close();
	}

	@ParameterizedTest
	@CsvSource({ "resilient, single, exit", "resilient, batch, spring-exit", "resilient, single, close",
			"replicated, shared, exit", "replicated, single, spring-exit" })
	void messageWhoseHandlerEndsTheProcessIsNamedAndGivenUpAfterThreeExits(String preset, String route, String way)
			throws IOException {
		subscribe("gobridge.mqtt.preset=" + preset);
		List<String> good = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
		this.publisher.publish(route + "/device", 1, way);
		good.forEach((payload) -> this.publisher.publish(route + "/device", 1, payload));
		for (int exit = 1; exit <= 3; exit++) {
			process().awaitExit();
			assertThat(log()).as("a stop that has waited for the call").doesNotContain("Handlers still run");
			start();
			await().until(() -> log().contains(SUSPECTS) || !process().isAlive());
			assertThat(log()).contains(route + "/device in route '" + route + "'");
		}
		await().until(() -> (this.rows.containsAll(good) && log().contains(DEAD_LETTER)) || !process().isAlive());
		assertThat(this.rows).containsAll(good);
		assertThat(log()).containsOnlyOnce(DEAD_LETTER).contains("the process crashed");
	}

	@Test
	void callThatAStopInterruptsIsInnocentEvenIfItThenExits() throws IOException {
		// The handler never returns, so the default drain timeout would only make the
		// test longer.
		subscribe("gobridge.mqtt.preset=resilient", "gobridge.mqtt.shutdown.drain-timeout=1s");
		this.publisher.publish("slow/device", 1, "slow");
		await().until(() -> this.rows.remove("slow"));
		process().terminate();
		process().awaitExit();
		start();
		await().until(() -> this.rows.remove("slow"));
		assertThat(log()).doesNotContain(SUSPECTS);

		await().until(() -> probe("connected"));
		this.publisher.publish("single/device", 1, "exit");
		process().awaitExit();
		start();
		process().awaitExit();
		assertThat(log()).contains("1 message was in a handler", "single/device in route 'single'");
	}

	private void subscribe(String... settings) {
		PGSimpleDataSource source = (PGSimpleDataSource) this.database.dataSource();
		this.settings.addAll(List.of(settings));
		this.settings.addAll(List.of("spring.application.name=meters", "gobridge.mqtt.url=" + this.broker.url(),
				"gobridge.mqtt.store.path=" + this.folder.resolve("store"),
				"gobridge.mqtt.jdbc.initialize-schema=always", "spring.datasource.url=" + source.getUrl(),
				"spring.datasource.username=" + source.getUser(),
				"spring.datasource.password=" + source.getPassword()));
		start();
		await().until(() -> probe("subscribed"));
	}

	private boolean probe(String payload) {
		List<String> routes = List.of("single", "batch", "shared");
		routes.forEach((route) -> this.publisher.publish(route + "/probe", 1, payload + route));
		return routes.stream().allMatch((route) -> this.rows.contains(payload + route));
	}

	private void start() {
		ChildProcess process = new ChildJvm().patience(Duration.ofMinutes(2))
			.log(logFile(this.lives.size()))
			.start(ExitingApplication.class, this.settings.toArray(String[]::new));
		this.lives.add(process);
		new Thread(() -> {
			for (String row = process.line(); row != null; row = process.line()) {
				this.rows.add(row);
			}
		}).start();
	}

	private ChildProcess process() {
		return this.lives.get(this.lives.size() - 1);
	}

	private String log() throws IOException {
		return Files.readString(logFile(this.lives.size() - 1));
	}

	private Path logFile(int life) {
		return this.folder.resolve("life-" + life + ".log");
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200));
	}

}
