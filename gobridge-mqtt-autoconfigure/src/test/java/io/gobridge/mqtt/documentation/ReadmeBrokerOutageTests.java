package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionError;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.SkippingLoop;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.MockedStatic;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mockStatic;

/**
 * Tests that the README's example loses no message after a long broker outage. The broker
 * returns just after a failed attempt to connect, which is the worst moment, and its
 * default queue holds only ten seconds of the devices' messages.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Tag("promise")
class ReadmeBrokerOutageTests {

	private static final int MESSAGES = 2000;

	private static final Duration PATIENCE = Duration.ofMinutes(3);

	private static final Duration STEP = Duration.ofMillis(500);

	@TempDir
	Path folder;

	/** The outages run side by side, because they mostly wait. */
	@Test
	@Timeout(400)
	void everyMessageIsStoredAfterOneFiveAndTwentyMinutes() throws Exception {
		try (URLClassLoader classes = Recipe.compile(this.folder,
				"class Temperatures { @Autowired JdbcTemplate jdbc; " + readme("java") + "}")) {
			Class<?> handler = classes.loadClass(Recipe.PACKAGE + ".Temperatures");
			List<CompletableFuture<Integer>> rows = Stream.of(1, 5, 20)
				.map((minutes) -> CompletableFuture.supplyAsync(() -> rowsAfter(minutes, handler),
						(task) -> new Thread(task, "outage-" + minutes).start()))
				.toList();
			CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new)).join();
			assertThat(rows.stream().map(CompletableFuture::join)).containsExactly(MESSAGES, MESSAGES, MESSAGES);
		}
	}

	private static String readme(String language) {
		return Snippet.of(language)
			.stream()
			.filter((snippet) -> snippet.page().equals("README.md"))
			.findFirst()
			.orElseThrow()
			.text();
	}

	private int rowsAfter(int minutes, Class<?> handler) {
		List<SkippingLoop> loops = new CopyOnWriteArrayList<>();
		try (MosquittoBroker broker = stockBroker();
				PostgreSql database = PostgreSql.start();
				HikariDataSource pool = new HikariDataSource();
				MockedStatic<SessionLoop> skipping = mockStatic(SessionLoop.class, (call) -> {
					SkippingLoop loop = new SkippingLoop((SessionLoop) call.callRealMethod());
					loops.add(loop);
					return loop;
				})) {
			pool.setDataSource(database.dataSource());
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			jdbc.execute("create table reading (site text not null, celsius double precision not null)");
			TestApplication.runner(JacksonAutoConfiguration.class)
				.withPropertyValues(readme("properties").lines().toArray(String[]::new))
				.withPropertyValues("gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.store.path=" + this.folder.resolve("store-" + minutes))
				.withClassLoader(handler.getClassLoader())
				.withBean(JdbcTemplate.class, () -> jdbc)
				.withBean(handler)
				.run((context) -> {
					skipping.verify(() -> SessionLoop.pooled("default"));
					MqttSession session = context.getBean(MqttSession.class);
					await().atMost(PATIENCE).until(() -> session.state() == SessionState.ACTIVE);
					broker.stop();
					awaitAttemptAfter(Duration.ofMinutes(minutes), session, (minutes > 1) ? loops : List.of());
					broker.start();
					resume(broker, jdbc);
				});
			return jdbc.queryForObject("select count(distinct celsius) from reading where celsius >= 0", Integer.class);
		}
	}

	/**
	 * Starts a Mosquitto that saves its state at the default interval. The persistent
	 * brokers of other tests save after every change.
	 */
	private static MosquittoBroker stockBroker() {
		return MosquittoBroker.builder()
			.persistent()
			.config("autosave_on_changes false", "autosave_interval 1800")
			.start();
	}

	/**
	 * Lets the outage pass, and returns just after the next failed attempt to connect.
	 * The given loops have their time fast-forwarded; with none, the outage passes in
	 * real time.
	 */
	private static void awaitAttemptAfter(Duration outage, MqttSession session, List<SkippingLoop> loops) {
		AtomicLong end = new AtomicLong(System.nanoTime() + outage.toNanos());
		await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(() -> {
			loops.forEach((loop) -> loop.skip(STEP));
			return System.nanoTime() - end.addAndGet(loops.isEmpty() ? 0 : -STEP.toNanos()) >= 0;
		});
		long before = failures(session);
		await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(() -> {
			if (failures(session) > before) {
				return true;
			}
			loops.forEach((loop) -> loop.skip(STEP.dividedBy(10)));
			return false;
		});
	}

	private static long failures(MqttSession session) {
		return session.snapshot().errors().stream().mapToLong(SessionError::times).sum();
	}

	/**
	 * Sends 100 readings a second, and returns when an end marker sent after them is
	 * stored.
	 */
	private static void resume(MosquittoBroker broker, JdbcTemplate jdbc) throws Exception {
		ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor();
		try (TestClient devices = TestClient.connect(broker.port())) {
			List<CompletableFuture<?>> sent = new ArrayList<>();
			for (int n = 0; n < MESSAGES; n++) {
				byte[] reading = ("{\"celsius\": " + n + "}").getBytes(StandardCharsets.UTF_8);
				sent.add(CompletableFuture.completedFuture(reading)
					.thenComposeAsync(
							(payload) -> devices.publishAsync("sensors/roof/temperature", 1, payload, (publish) -> {
							}), CompletableFuture.delayedExecutor(10L * n, TimeUnit.MILLISECONDS, pace)));
			}
			CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
			// The end marker is repeated, since a full broker queue drops it. It has the
			// readings' topic, so it cannot overtake them.
			await().atMost(PATIENCE).pollInterval(STEP).until(() -> {
				devices.publish("sensors/roof/temperature", 1, "{\"celsius\": -1}");
				return jdbc.queryForObject("select exists (select from reading where celsius < 0)", Boolean.class);
			});
		}
		finally {
			pace.shutdownNow();
		}
	}

}
