package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.route.Compressed;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Gives each of 200 provided sessions a payload of the default limit at the same moment.
 * Together these are over six times the heap of the child process.
 */
@Tag("slow")
@Timeout(900)
@EnabledIfMosquitto
class ManySessionsMemoryTests {

	/** A thirty-second of the child's heap. */
	private static final int LIMIT = 6 << 20;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@TempDir
	private Path store;

	private int sessions = 200;

	private TestApplication application(Class<?> starter, String preset) {
		return TestApplication.of(starter, Sites.class)
			.properties("spring.application.name=sites", "broker=" + this.broker.url(), "sessions=" + this.sessions,
					"logging.level.root=error")
			.mqtt("preset=" + preset, "store.path=" + this.store.resolve("store"), "route.retry.max-retries=0");
	}

	private ChildProcess start(TestApplication application) {
		return application.fork(SmallHeap.jvm().heap("192m").log(this.store.resolve("application.log")))
			.awaitAnswer("subscribed", "=" + this.sessions + ".");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void eachSessionHandlesItsPayload(int qos) {
		try (ChildProcess child = start(application(TestApplication.Starter.class, "resilient"))) {
			assertAllHandle(child, qos, upload());
		}
	}

	@Test
	@EnabledIfPostgreSql
	void eachReplicatedSessionHandlesItsPayload() {
		// Still twice the heap. A busy machine takes too long to elect 200 leaders.
		this.sessions = 64;
		try (PostgreSql database = PostgreSql.shared();
				ChildProcess child = start(application(TestApplication.StarterWithDatabase.class, "replicated")
					.properties("spring.datasource.username=app",
							"spring.datasource.url=" + ((PGSimpleDataSource) database.dataSource()).getUrl())
					.mqtt("jdbc.initialize-schema=always"))) {
			assertAllHandle(child, 1, new byte[LIMIT]);
		}
	}

	@Test
	void eachSessionWithoutAnInboxHandlesItsPayload() {
		try (ChildProcess child = start(application(TestApplication.Starter.class, "none"))) {
			assertAllHandle(child, 1, upload());
		}
	}

	@Test
	void whileHandlersHangTheOtherPayloadsWaitAtTheBroker() {
		// Still twice the heap. The broker sends most payloads several times.
		this.sessions = 64;
		try (ChildProcess child = start(application(TestApplication.Starter.class, "none").properties("hang=true")
			.properties("logging.level.io.gobridge.mqtt.router.inbound.Surplus=warn"))) {
			send(1, upload());
			await().atMost(Duration.ofMinutes(3))
				.until(() -> child.log()
					.stream()
					.filter((line) -> line.contains("stays with the broker"))
					.count() > 48);

			child.ask("release");

			child.awaitAnswer("large", "=" + this.sessions + ".");
			assertSmallMessagesFollow(child);
		}
	}

	@Test
	void eachSessionInflatesItsPayload() {
		try (ChildProcess child = start(
				application(TestApplication.Starter.class, "resilient").properties("encoding=gzip"))) {
			assertAllHandle(child, 1, Compressed.gzip(new byte[LIMIT], 1));
		}
	}

	@Test
	void eachSessionRetriesItsPayloadLater() {
		try (ChildProcess child = start(
				application(TestApplication.Starter.class, "resilient").properties("on-failure=RETRY_LATER")
					.mqtt("route.retry-later.initial-interval=1s"))) {
			assertAllHandle(child, 1, upload());
		}
	}

	@Test
	void eachSessionKeepsItsFailedPayload() {
		try (ChildProcess child = start(
				application(TestApplication.Starter.class, "resilient").properties("on-failure=DEAD_LETTER"))) {
			send(1, upload());
			child.awaitAnswer("kept", "=" + this.sessions + ".");
			assertSmallMessagesFollow(child);
		}
	}

	private void assertAllHandle(ChildProcess child, int qos, byte[] payload) {
		send(qos, payload);
		child.awaitAnswer("large", "=" + this.sessions + ".");
		assertSmallMessagesFollow(child);
	}

	private void assertSmallMessagesFollow(ChildProcess child) {
		send(1, new byte[1]);
		child.awaitAnswer("small", "=" + this.sessions + ".");
		assertThat(child.isAlive()).isTrue();
	}

	private void send(int qos, byte[] payload) {
		this.device.publishAsync("uploads", qos, payload, (properties) -> {
		}).join();
	}

	private static byte[] upload() {
		byte[] bytes = new byte[LIMIT];
		new Random(1).nextBytes(bytes);
		return bytes;
	}

	/**
	 * With the property {@code on-failure}, each session fails its first large payload.
	 */
	static class Sites implements ChildApplication.Answers {

		private final Set<String> failed = ConcurrentHashMap.newKeySet();

		private final Set<String> large = ConcurrentHashMap.newKeySet();

		private final Set<String> small = ConcurrentHashMap.newKeySet();

		private final CompletableFuture<Boolean> released = new CompletableFuture<>();

		@Bean
		MqttTopologyProvider provider(Environment environment) {
			if (!environment.containsProperty("hang")) {
				this.released.complete(true);
			}
			int sessions = environment.getRequiredProperty("sessions", Integer.class);
			OnFailure onFailure = environment.getProperty("on-failure", OnFailure.class, OnFailure.DEFAULT);
			return (topology) -> IntStream.range(0, sessions).mapToObj((id) -> "site-" + id).forEach((name) -> {
				topology.session(name,
						(keys) -> keys.putAll(Map.of("client-id", name, "url", environment.getProperty("broker"))));
				topology.route(name,
						(route) -> route.session(name)
							.topic("uploads")
							.contentEncoding(environment.getProperty("encoding"))
							.onFailure(onFailure)
							.handler(byte[].class, (upload, context) -> handle(name, upload, onFailure)));
			});
		}

		private void handle(String site, byte[] upload, OnFailure onFailure) {
			this.released.join();
			if (upload.length != LIMIT) {
				this.small.add(site);
			}
			else if (onFailure != OnFailure.DEFAULT && this.failed.add(site)) {
				throw new IllegalStateException("Not now");
			}
			else {
				this.large.add(site);
			}
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			var engines = application.bean(SessionEngines.class).all().stream();
			long count = switch (question) {
				case "release" -> this.released.complete(true) ? 1 : 0;
				case "large" -> this.large.size();
				case "small" -> this.small.size();
				case "kept" -> engines.mapToLong((engine) -> engine.router()
					.statistics()
					.deadLetterCount(engine.session().name(), DeadLetterOutcome.WRITTEN)).sum();
				default -> engines.map((engine) -> engine.reconciler().snapshot())
					.filter((filters) -> filters.state() == ReconcileState.CONVERGED
							&& !filters.subscriptions().isEmpty())
					.count();
			};
			return question + "=" + count + ".";
		}

	}

}
