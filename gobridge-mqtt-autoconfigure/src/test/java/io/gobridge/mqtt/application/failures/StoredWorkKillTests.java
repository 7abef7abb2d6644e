package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterRun;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Kills a process while it retries stored messages, redrives all dead letters, or ends
 * the broker session of an old client identifier. The next process finishes the work, and
 * no message is lost.
 */
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
@Timeout(300)
class StoredWorkKillTests {

	private static final List<String> JOBS = numbers(StoredWorkProcess.JOBS);

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient peer = TestClient.connect(this.broker.port());

	private final TcpTap tap = TcpTap.to(this.broker.port());

	private final List<String> settings = new ArrayList<>();

	private final Jobs jobs = new Jobs();

	private DataSource database;

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	@AfterEach
	void stopBroker() {
		this.tap.close();
		this.peer.close();
		this.broker.close();
	}

	@ParameterizedTest(name = "jdbc={0}")
	@ValueSource(booleans = { false, true })
	void storedRetriesResume(boolean jdbc) {
		// By default, the first retry from the store would wait a minute.
		configure(jdbc, "gobridge.mqtt.route.on-failure=retry-later", "gobridge.mqtt.route.retry.max-retries=0",
				"gobridge.mqtt.route.retry-later.initial-interval=500ms");
		List<String> beforeTheKill = killInAHandler(false);
		letAMinutePass();
		nextProcess().run((context) -> {
			await().untilAsserted(
					() -> assertThat(concat(beforeTheKill, this.jobs.handled)).containsAll(JOBS).isSubsetOf(JOBS));
			assertThat(context.getBean(MqttDeadLetters.class).count()).isZero();
		});
	}

	@ParameterizedTest(name = "jdbc={0}")
	@ValueSource(booleans = { false, true })
	void aBulkRunDoesNotResumeAndTheNextOneHandlesTheRest(boolean jdbc) {
		configure(jdbc, "gobridge.mqtt.route.retry.max-retries=0");
		List<String> beforeTheKill = killInAHandler(true);
		assertThat(beforeTheKill).isEqualTo(JOBS.subList(0, StoredWorkProcess.HANDLED));
		nextProcess().run((context) -> {
			SessionAwait.awaitActive(context.getBean(MqttSession.class));
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			assertThat(letters.lastRun()).isEmpty();
			List<String> left = payloads(letters);
			assertThat(left).containsSubsequence(JOBS.subList(StoredWorkProcess.HANDLED, JOBS.size()));
			DeadLetterRun run = letters.redriveAll(DeadLetterFilter.ALL, 1000).join();
			assertThat(run.state()).isEqualTo(DeadLetterRun.State.COMPLETED);
			assertThat(this.jobs.handled).containsSubsequence(left);
			assertThat(letters.count()).isZero();
		});
	}

	@Test
	void aRetirementStartsAgain() {
		List<String> backlog = numbers(600);
		// With the default grace period, the old session would only be retired after two
		// minutes.
		configure(false, "gobridge.mqtt.router.unmatched-grace=300ms");
		nextProcess().withPropertyValues("gobridge.mqtt.client-id=old")
			.run((context) -> SessionAwait.awaitActive(context.getBean(MqttSession.class)));
		backlog.forEach((number) -> this.peer.publish("jobs", 1, number));
		this.settings.add("gobridge.mqtt.retired[0].client-id=old");
		// The small dead-letter store keeps the retirement from finishing before the
		// kill.
		killAfter(PacketType.PUBACK, 100, "gobridge.mqtt.dead-letter.max-records=400");
		killAfter(PacketType.UNSUBSCRIBE, 1);
		nextProcess().run((context) -> {
			Retirements retirements = context.getBean(Retirements.class);
			await().until(() -> retirements.statuses().get(0).state() == RetirementState.ENDED);
			assertThat(payloads(context.getBean(MqttDeadLetters.class))).hasSameElementsAs(backlog);
		});
	}

	private void configure(boolean jdbc, String... settings) {
		this.settings.addAll(List.of("spring.application.name=jobs", "gobridge.mqtt.url=" + this.tap.url(),
				"gobridge.mqtt.store.path=" + store()));
		this.settings.addAll(List.of(settings));
		if (jdbc) {
			this.database = DatabaseKind.POSTGRESQL.create();
			this.settings.addAll(List.of("spring.datasource.url=" + ((PGSimpleDataSource) this.database).getUrl(),
					"spring.datasource.username=app", "gobridge.mqtt.dead-letter.store=jdbc"));
		}
		else {
			this.settings.add("spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName());
		}
	}

	/**
	 * Starts a process, kills it once its handler hangs, and returns the jobs that it had
	 * handled.
	 */
	private List<String> killInAHandler(boolean redrive) {
		try (ChildProcess process = start()) {
			process.awaitAnswer("state", "ACTIVE");
			if (redrive) {
				process.say("redrive");
			}
			JOBS.forEach((number) -> this.peer.publish("jobs", 1, number));
			List<String> handled = Stream.generate(process::line).limit(StoredWorkProcess.HANDLED).toList();
			assertThat(process.line()).isEqualTo(StoredWorkProcess.HANGS);
			// Once all jobs are acknowledged, the broker cannot redeliver them, so only
			// the store has them.
			await().until(() -> sent(PacketType.PUBACK) == JOBS.size());
			return handled;
		}
	}

	private void killAfter(PacketType type, int packets, String... settings) {
		long target = sent(type) + packets;
		try (ChildProcess process = start(settings)) {
			process.awaitAnswer("state", "ACTIVE");
			await().until(() -> sent(type) >= target);
		}
	}

	/**
	 * Makes the retries that the killed process had reserved due again, without waiting
	 * for the reservations to expire.
	 */
	private void letAMinutePass() {
		if (this.database != null) {
			new JdbcTemplate(this.database).update("UPDATE GOBRIDGE_RETRY SET DUE_AT = DUE_AT - 60000");
			return;
		}
		try (EmbeddedStore store = new EmbeddedStore(store())) {
			Instant now = Instant.now();
			new EmbeddedRetryStore(store, "jobs/default")
				.take(now.plusSeconds(60), now, now.plusSeconds(3600), JOBS.size())
				.join();
		}
	}

	private ChildProcess start(String... settings) {
		return TestApplication.of(StoredWorkProcess.class)
			.properties(this.settings)
			.properties(settings)
			.fork(new ChildJvm().heap("128m").log(this.folder.resolve("process.log")));
	}

	private ApplicationContextRunner nextProcess() {
		ApplicationContextRunner runner = TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withBean(Jobs.class, () -> this.jobs)
			.withPropertyValues(this.settings.toArray(String[]::new));
		return (this.database != null) ? runner.withBean(DataSource.class, () -> this.database) : runner;
	}

	private Path store() {
		return this.folder.resolve("store");
	}

	private long sent(PacketType type) {
		return this.tap.packets(TcpTap.Direction.TO_BROKER).stream().filter((packet) -> packet.type() == type).count();
	}

	private static List<String> payloads(MqttDeadLetters letters) {
		return letters.list(DeadLetterFilter.ALL, null, 10_000)
			.stream()
			.map((metadata) -> letters.find(metadata.id()).orElseThrow())
			.map((letter) -> new String(letter.delivery().payload(), StandardCharsets.UTF_8))
			.toList();
	}

	private static List<String> numbers(int count) {
		return IntStream.range(0, count).mapToObj(Integer::toString).toList();
	}

	private static List<String> concat(List<String> first, List<String> second) {
		return Stream.concat(first.stream(), second.stream()).toList();
	}

	static class Jobs {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "jobs", topic = "jobs")
		void job(String number) {
			this.handled.add(number);
		}

	}

}
