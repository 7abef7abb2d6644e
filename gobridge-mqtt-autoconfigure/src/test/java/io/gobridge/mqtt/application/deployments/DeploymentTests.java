package io.gobridge.mqtt.application.deployments;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests overlapping deployments of real processes that set only {@code preset=resilient},
 * on a stock Mosquitto and PostgreSQL. The table has no unique key, and must end with one
 * row for each message, in order.
 * <p>
 * With {@code -Ddeploy.rate} the publisher never waits, so a long pause in receiving
 * overflows the broker's queue. By default, the publisher stays within that queue on a
 * machine of any speed. {@code -Ddeploy.times} sets the number of deployments.
 * {@code -Ddeploy.first} names the classes of an earlier release, which the first process
 * then runs.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Timeout(1800)
@Tag("slow")
@Tag("promise")
class DeploymentTests {

	private static final boolean UNBOUNDED = System.getProperty("deploy.rate") != null;

	private static final int RATE = Integer.getInteger("deploy.rate", 500);

	private static final String FIRST = System.getProperty("deploy.first");

	/**
	 * How many messages are published in one step of a deployment. By default all steps
	 * together stay below the 1,000 messages that Mosquitto queues.
	 */
	private static final int SPELL = UNBOUNDED ? 6 * RATE : 200;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final PostgreSql database = PostgreSql.start();

	private final TestClient publisher = TestClient.connect(this.broker.port());

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database.dataSource());

	private final List<ChildProcess> lives = new ArrayList<>();

	private final AtomicInteger sent = new AtomicInteger();

	/**
	 * The number of messages at which the publisher pauses, unless {@code UNBOUNDED} is
	 * set.
	 */
	private volatile int limit;

	private volatile boolean publishing = true;

	private String group = "";

	private String route = "readings";

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	private Path folder;

	@BeforeEach
	void createTable() {
		this.jdbc.execute("create table stored (position bigserial, id int, member text, life int);"
				+ "create index on stored (id)");
	}

	@AfterEach
	void stop() {
		this.publishing = false;
		this.lives.forEach(ChildProcess::close);
		this.publisher.close();
		this.database.close();
		this.broker.close();
	}

	@Test
	void deployingOneInstanceStoresEachMessageOnceAndInOrder() {
		deployRepeatedly(Trouble.values().length);
	}

	@Test
	void deployingAMemberOfASharedSubscriptionStoresEachMessageOnceAndInOrder() {
		this.group = "meters";
		awaitState(start("other"), "ACTIVE");
		deployRepeatedly(1);
	}

	private void deployRepeatedly(int byDefault) {
		int times = Integer.getInteger("deploy.times", byDefault);
		ChildProcess active = start("deployed");
		awaitState(active, "ACTIVE");
		long begun = System.nanoTime();
		CompletableFuture<Void> load = CompletableFuture.runAsync(this::publish, (task) -> new Thread(task).start());
		for (int i = 0; i < times; i++) {
			awaitLiveTraffic();
			active = deploy(active, Trouble.values()[i % Trouble.values().length]);
		}
		awaitLiveTraffic();
		this.publishing = false;
		load.join();
		long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds();
		// Sends further messages until each member has stored one. Any late or duplicate
		// message would have arrived by then.
		int published = this.sent.get();
		await().until(() -> {
			send(this.sent.incrementAndGet()).join();
			return count("count(distinct member)", "id > " + published) == (this.group.isEmpty() ? 1 : 2);
		});
		int distinct = count("count(distinct id)", "id <= " + published);
		int doubled = count("count(*)", "id <= " + published) - distinct;
		int disordered = this.jdbc.queryForObject("select count(*) from (select id, lag(id) over (partition by member "
				+ "order by position) as before from stored) as pairs where id < before", Integer.class);
		String result = "missing=%d doubled=%d disordered=%d".formatted(published - distinct, doubled, disordered);
		System.out.printf("deployments: group='%s' times=%d messages=%d seconds=%d %s%n", this.group, times, published,
				seconds, result);
		assertThat(result).as("logs in %s", this.folder).isEqualTo("missing=0 doubled=0 disordered=0");
	}

	private ChildProcess deploy(ChildProcess old, Trouble trouble) {
		if (trouble == Trouble.RENAMED_ROUTE) {
			this.route = "readings-" + this.lives.size();
		}
		ChildProcess next = start("deployed");
		awaitState(next, "STANDBY");
		switch (trouble) {
			case BACKLOG, RENAMED_ROUTE -> {
				old.ask("lag");
				awaitSpell();
			}
			case SLOW_HANDLER -> {
				old.ask("hold");
				awaitSpell();
				old.ask("await-held");
			}
			case DATABASE_DOWN -> {
				// Stops the database between two inserts. An insert whose answer got lost
				// would be repeated, and duplicate its row.
				this.lives.stream().filter(ChildProcess::isAlive).forEach((life) -> life.ask("hold"));
				this.database.stop();
				this.lives.stream().filter(ChildProcess::isAlive).forEach((life) -> life.ask("release"));
				awaitSpell();
			}
			case NONE -> awaitSpell();
		}
		this.limit += 2 * SPELL;
		old.terminate();
		if (trouble == Trouble.SLOW_HANDLER) {
			awaitSpell();
			old.say("release");
		}
		old.awaitExit();
		awaitState(next, "ACTIVE", "DEGRADED");
		if (trouble == Trouble.DATABASE_DOWN) {
			this.database.startAgain();
		}
		return next;
	}

	private ChildProcess start(String member) {
		int life = this.lives.size();
		boolean released = FIRST != null && member.equals("deployed") && !this.folder.resolve(member).toFile().exists();
		ChildJvm jvm = new ChildJvm().log(this.folder.resolve("life-" + life + ".log"));
		if (released) {
			String current = new File(MqttSession.class.getProtectionDomain().getCodeSource().getLocation().getPath())
				.getPath();
			jvm.classPath((entries) -> entries.set(entries.indexOf(current), FIRST));
		}
		ChildProcess process = TestApplication.of(DeployedApplication.class)
			.properties("life=" + life, "route=" + this.route, "group=" + this.group,
					"spring.application.name=" + member, "spring.datasource.username=app",
					"spring.datasource.url=" + ((PGSimpleDataSource) this.database.dataSource()).getUrl(),
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.folder.resolve(member),
					released ? "gobridge.mqtt.inbox.enabled=true" : "gobridge.mqtt.preset=resilient")
			.fork(jvm);
		this.lives.add(process);
		return process;
	}

	private static void awaitState(ChildProcess process, String... states) {
		await().until(() -> List.of(states).contains(process.ask("state")));
	}

	/** Waits until every member has stored a message that was published from now on. */
	private void awaitLiveTraffic() {
		int before = this.sent.get();
		this.limit = before + 50;
		await().until(() -> count("count(distinct member)", "id > " + before) == (this.group.isEmpty() ? 1 : 2));
	}

	private void awaitSpell() {
		int target = this.sent.get() + SPELL;
		this.limit = Math.max(this.limit, target);
		await().until(() -> this.sent.get() >= target);
	}

	/**
	 * Publishes at {@code RATE}. Acknowledgements are awaited only at the end, since
	 * waiting for each would be too slow.
	 */
	private void publish() {
		List<CompletableFuture<?>> acknowledgements = new ArrayList<>();
		long interval = Duration.ofSeconds(1).dividedBy(RATE).toNanos();
		for (long due = System.nanoTime(); this.publishing; due += interval) {
			LockSupport.parkNanos(due - System.nanoTime());
			if (UNBOUNDED || this.sent.get() < this.limit) {
				acknowledgements.add(send(this.sent.incrementAndGet()));
			}
		}
		acknowledgements.forEach(CompletableFuture::join);
	}

	private CompletableFuture<?> send(int number) {
		return this.publisher.publishAsync("readings/1", 1, Integer.toString(number).getBytes(StandardCharsets.UTF_8),
				(message) -> {
				});
	}

	private int count(String what, String condition) {
		return this.jdbc.queryForObject("select " + what + " from stored where " + condition, Integer.class);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(50));
	}

	private enum Trouble {

		BACKLOG, SLOW_HANDLER, RENAMED_ROUTE, DATABASE_DOWN, NONE

	}

}
