package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Kills application processes and crashes PostgreSQL while an independent client
 * publishes. The handlers' table has no unique constraint, and must still end with
 * exactly one row for each message. {@code -Ddedup.kills}, {@code -Ddedup.restarts} and
 * {@code -Ddedup.rate} set the numbers of kills and database restarts, and the messages
 * per second.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(1800)
@Tag("slow")
class DeduplicationKillTests {

	private static final int KILLS = Integer.getInteger("dedup.kills", 2);

	private static final int RESTARTS = Integer.getInteger("dedup.restarts", 1);

	private static final int RATE = Integer.getInteger("dedup.rate", 200);

	private static final Duration PATIENCE = Duration.ofMinutes(5);

	private final List<ChildProcess> lives = new ArrayList<>();

	/**
	 * For each application instance, the index in {@code lives} of its current process.
	 */
	private final Map<Integer, Integer> current = new HashMap<>();

	private final AtomicInteger sent = new AtomicInteger();

	private final TestApplication application = TestApplication.of(KilledApplication.class,
			KilledApplication.Routes.class);

	private long duplicates;

	private volatile boolean publishing = true;

	private JdbcTemplate jdbc;

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	@Test
	@Tag("promise")
	void eachMessageGetsOneRowWithJdbcAndAnInbox() {
		run(false, true, 1);
	}

	@ParameterizedTest(name = "jpa={0}, inbox={1}, instances={2}")
	@CsvSource({ "false, false, 1", "true, false, 1", "true, true, 1", "false, false, 3", "true, true, 3" })
	void eachMessageGetsOneRowWithJpaWithoutAnInboxOrWithSeveralInstances(boolean jpa, boolean inbox, int instances) {
		run(jpa, inbox, instances);
	}

	private void run(boolean jpa, boolean inbox, int instances) {
		// No inbox helps while the process is down, so the broker's queue must cover the
		// downtime.
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 1000000").start();
				PostgreSql database = PostgreSql.start();
				TestClient publisher = TestClient.connect(broker.port())) {
			this.jdbc = new JdbcTemplate(database.dataSource());
			this.jdbc
				.execute("create table handled (id int not null, life int not null); create index on handled (life)");
			this.application.properties("spring.application.name=meters", "jpa=" + jpa,
					"group=" + ((instances > 1) ? "meters" : ""),
					"spring.datasource.url=" + ((PGSimpleDataSource) database.dataSource()).getUrl(),
					"spring.datasource.username=app", "gobridge.mqtt.url=" + broker.url(),
					"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.dead-letter.store=jdbc",
					"gobridge.mqtt.inbox.enabled=" + inbox, "gobridge.mqtt.route.on-outage=wait");
			IntStream.range(0, instances).forEach(this::start);
			awaitSubscriptions(publisher);
			CompletableFuture<Void> load = CompletableFuture.runAsync(() -> publish(publisher),
					(task) -> new Thread(task).start());
			injectFaults(database, instances);
			awaitRedeliveries();
			this.publishing = false;
			load.join();
			await().atMost(PATIENCE)
				.pollInterval(Duration.ofMillis(200))
				.untilAsserted(() -> assertThat(count("count(distinct id)", "id > 0")).isEqualTo(this.sent.get()));
			IntStream.range(0, instances).forEach(this::kill);
			int rows = count("count(*)", "id > 0");
			int deadLetters = this.jdbc.queryForObject("select count(*) from gobridge_dead_letter", Integer.class);
			System.out.printf(
					"dedup: jpa=%s inbox=%s instances=%d kills=%d restarts=%d messages=%d rows=%d duplicates=%d deadLetters=%d%n",
					jpa, inbox, instances, KILLS, RESTARTS, this.sent.get(), rows, this.duplicates, deadLetters);
			assertThat(rows).isEqualTo(this.sent.get());
			assertThat(deadLetters).isZero();
		}
		finally {
			this.publishing = false;
			this.lives.forEach(ChildProcess::close);
		}
	}

	private void injectFaults(PostgreSql database, int instances) {
		int restarts = 0;
		for (int kill = 1; kill <= KILLS; kill++) {
			int instance = kill % instances;
			awaitRows(instance);
			boolean crash = restarts < kill * RESTARTS / KILLS;
			if (crash && ++restarts % 2 == 1) {
				// Every second database crash happens while the application keeps
				// running.
				database.stop();
				database.startAgain();
				awaitRows(instance);
				crash = false;
			}
			if (crash) {
				database.stop();
			}
			kill(instance);
			start(instance);
			if (crash) {
				// The new process has to start while the database is down.
				this.lives.get(this.current.get(instance)).ask("started");
				database.startAgain();
			}
		}
		assertThat(restarts).as("dedup.restarts, which cannot exceed dedup.kills").isEqualTo(RESTARTS);
	}

	private void start(int instance) {
		int life = this.lives.size();
		this.current.put(instance, life);
		this.lives.add(this.application.properties("life=" + life)
			.mqtt("client-id=meters-" + instance, "store.path=" + this.folder.resolve("store-" + instance))
			.fork(new ChildJvm().log(this.folder.resolve("life-" + life + ".log"))));
	}

	private void kill(int instance) {
		ChildProcess process = this.lives.get(this.current.get(instance));
		this.duplicates += Long.parseLong(process.ask("duplicates"));
		process.kill();
	}

	/**
	 * Publishes probe messages until both routes of every instance have stored one.
	 * Probes have negative numbers, which the final counts ignore.
	 */
	private void awaitSubscriptions(TestClient publisher) {
		AtomicInteger probe = new AtomicInteger();
		await().atMost(PATIENCE).pollInterval(Duration.ofMillis(100)).until(() -> {
			send(publisher, probe.decrementAndGet()).join();
			return count("count(distinct (life, id % 2))", "true") == 2 * this.current.size();
		});
	}

	/**
	 * Waits until an instance has stored some more rows, so that the next fault hits it
	 * while it handles messages.
	 */
	private void awaitRows(int instance) {
		String life = "life = " + this.current.get(instance);
		int target = count("count(*)", life) + ThreadLocalRandom.current().nextInt(RATE / 2, 2 * RATE);
		await().atMost(PATIENCE).pollInterval(Duration.ofMillis(100)).until(() -> count("count(*)", life) >= target);
	}

	/**
	 * Waits until all redeliveries are handled, which is the case once every route has
	 * stored a message that was sent after the last fault.
	 */
	private void awaitRedeliveries() {
		int newer = this.sent.get();
		for (int life : this.current.values()) {
			await().atMost(PATIENCE)
				.pollInterval(Duration.ofMillis(200))
				.until(() -> count("count(distinct id % 2)", "life = " + life + " and id > " + newer) == 2);
		}
	}

	private void publish(TestClient publisher) {
		long begin = System.nanoTime();
		while (this.publishing) {
			LockSupport.parkNanos(begin + this.sent.get() * 1_000_000_000L / RATE - System.nanoTime());
			IntStream.range(0, 10)
				.mapToObj((i) -> send(publisher, this.sent.incrementAndGet()))
				.toList()
				.forEach(CompletableFuture::join);
		}
	}

	private static CompletableFuture<?> send(TestClient publisher, int number) {
		return publisher.publishAsync(((number % 2 == 0) ? "single/" : "batch/") + Math.abs(number % 5), 1,
				("{\"id\":" + number + "}").getBytes(StandardCharsets.UTF_8), (properties) -> {
				});
	}

	private int count(String what, String condition) {
		return this.jdbc.queryForObject("select " + what + " from handled where " + condition, Integer.class);
	}

}
