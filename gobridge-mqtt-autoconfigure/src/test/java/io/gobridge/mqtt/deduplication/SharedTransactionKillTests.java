package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Kills a process that shares transactions and de-duplicates, and crashes PostgreSQL,
 * while every hundredth message fails after its insert. The table has no unique
 * constraint, and must still end with one row for each good message. Each bad message
 * must be a dead letter. {@code -Dshared.kills}, {@code -Dshared.restarts} and
 * {@code -Dshared.rate} set the numbers of kills and database restarts, and the messages
 * per second.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(1800)
@Tag("slow")
@Tag("promise")
class SharedTransactionKillTests {

	private static final int KILLS = Integer.getInteger("shared.kills", 1);

	private static final int RESTARTS = Integer.getInteger("shared.restarts", 1);

	private static final int RATE = Integer.getInteger("shared.rate", 200);

	private final List<ChildProcess> lives = new ArrayList<>();

	private final AtomicInteger sent = new AtomicInteger();

	private volatile boolean publishing = true;

	private final TestApplication application = TestApplication.of(Application.class);

	private JdbcTemplate jdbc;

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	@Test
	void rowsEqualGoodMessagesAndEachBadOneIsADeadLetter() {
		// No inbox helps while the process is down, so the broker's queue must cover the
		// downtime.
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 1000000").start();
				PostgreSql database = PostgreSql.start();
				TestClient publisher = TestClient.connect(broker.port())) {
			this.jdbc = new JdbcTemplate(database.dataSource());
			this.jdbc.execute("create table stored (id int, life int, tx bigint); create index on stored (life)");
			// The retry interval is 1 ms only to keep the test short.
			this.application.properties("spring.application.name=meters", "spring.datasource.username=app",
					"spring.datasource.url=" + ((PGSimpleDataSource) database.dataSource()).getUrl(),
					"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.client-id=meters",
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"),
					// Each bad message has its own key, so they would look like an
					// outage.
					"gobridge.mqtt.route.isolate-failures=false", "gobridge.mqtt.jdbc.initialize-schema=always",
					"gobridge.mqtt.dead-letter.store=jdbc", "gobridge.mqtt.route.retry.initial-interval=1ms");
			start();
			await().until(() -> send(publisher, -1).thenApply((done) -> count("count(*)", "true") > 0).join());
			CompletableFuture<Void> load = CompletableFuture.runAsync(() -> publish(publisher),
					(task) -> new Thread(task).start());
			injectFaults(database);
			// Wait for a message sent after the last fault, which is handled after all
			// redeliveries.
			int newer = this.sent.get();
			await().until(() -> count("count(*)", "id > " + newer) > 0);
			this.publishing = false;
			load.join();
			verify();
		}
		finally {
			this.publishing = false;
			this.lives.forEach(ChildProcess::close);
		}
	}

	private void verify() {
		List<Integer> all = SharingApplication.range(1, this.sent.get());
		List<Integer> good = all.stream().filter((id) -> !Application.isBad(id)).toList();
		List<String> bad = all.stream().filter(Application::isBad).map(SharedTransactionKillTests::topic).toList();
		await().until(() -> count("count(distinct id)", "id > 0") >= good.size() && deadLetters().containsAll(bad));
		this.lives.forEach(ChildProcess::kill);
		List<Integer> rows = this.jdbc.queryForList("select id from stored where id > 0 order by id", Integer.class);
		int transactions = count("count(distinct tx)", "id > 0");
		System.out.printf("shared: kills=%d restarts=%d messages=%d rows=%d transactions=%d bad=%d deadLetters=%d%n",
				KILLS, RESTARTS, all.size(), rows.size(), transactions, bad.size(), deadLetters().size());
		assertThat(rows).isEqualTo(good);
		// Duplicates are allowed: a dead letter is written twice if the kill comes after
		// its write, but before its message is settled.
		assertThat(deadLetters()).hasSameElementsAs(bad);
		assertThat(transactions).isLessThan(rows.size());
	}

	private List<String> deadLetters() {
		return this.jdbc.queryForList("select topic from gobridge_dead_letter", String.class);
	}

	private void injectFaults(PostgreSql database) {
		int restarts = 0;
		for (int kill = 1; kill <= KILLS; kill++) {
			awaitRows();
			if (restarts < kill * RESTARTS / KILLS) {
				restarts++;
				database.stop();
				database.startAgain();
				awaitRows();
			}
			this.lives.get(this.lives.size() - 1).kill();
			start();
		}
		assertThat(restarts).as("shared.restarts, which cannot exceed shared.kills").isEqualTo(RESTARTS);
	}

	private void start() {
		int life = this.lives.size();
		this.lives.add(this.application.properties("life=" + life)
			.fork(new ChildJvm().log(this.folder.resolve("life-" + life + ".log"))));
	}

	/**
	 * Waits until the process has stored some more rows, so that the next fault hits it
	 * while it handles messages.
	 */
	private void awaitRows() {
		String life = "life = " + (this.lives.size() - 1);
		int target = count("count(*)", life) + ThreadLocalRandom.current().nextInt(RATE, 3 * RATE);
		await().until(() -> count("count(*)", life) >= target);
	}

	private void publish(TestClient publisher) {
		long begin = System.nanoTime();
		while (this.publishing) {
			LockSupport.parkNanos(begin + this.sent.get() * 1_000_000_000L / RATE - System.nanoTime());
			IntStream.range(0, 20)
				.mapToObj((i) -> send(publisher, this.sent.incrementAndGet()))
				.toList()
				.forEach(CompletableFuture::join);
		}
	}

	private static CompletableFuture<?> send(TestClient publisher, int id) {
		return publisher.publishAsync(topic(id), 1, ("{\"id\":" + id + "}").getBytes(StandardCharsets.UTF_8),
				(properties) -> {
				});
	}

	/**
	 * Returns a message's topic. Each bad message has its own topic, which identifies its
	 * dead letter.
	 */
	private static String topic(int id) {
		return "readings/" + (Application.isBad(id) ? id : id % 5);
	}

	private int count(String what, String condition) {
		return this.jdbc.queryForObject("select " + what + " from stored where " + condition, Integer.class);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofMillis(100));
	}

	@ImportAutoConfiguration({ JacksonAutoConfiguration.class, DataSourceAutoConfiguration.class,
			DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
			GoBridgeMqttAutoConfiguration.class })
	static class Application {

		private final JdbcTemplate jdbc;

		private final int life;

		Application(DataSource dataSource, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.life = environment.getRequiredProperty("life", Integer.class);
		}

		static boolean isBad(int id) {
			return id % 100 == 0;
		}

		@MqttRoute(id = "readings", topic = "readings/+", deduplicateBy = "payload.id", transactionSize = "100")
		void store(SharingApplication.Reading reading) {
			this.jdbc.update("insert into stored values (?, ?, txid_current())", reading.id(), this.life);
			if (isBad(reading.id())) {
				throw new IllegalStateException("bad");
			}
		}

	}

}
