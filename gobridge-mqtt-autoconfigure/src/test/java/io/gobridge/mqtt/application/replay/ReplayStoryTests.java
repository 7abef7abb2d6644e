package io.gobridge.mqtt.application.replay;

import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.actuate.StarterWithEndpoints;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A bug stores 600 readings at a thousandth of their value. The fix is deployed, and an
 * operator follows the manual's recipe while the devices keep sending. Every reading must
 * then have one right row.
 */
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Tag("slow")
@Timeout(300)
class ReplayStoryTests {

	/** The readings before the bug, whose rows stay. */
	private static final int RIGHT = 50;

	private static final int WRONG = 600;

	private static final int DEVICES = 7;

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient gateway = TestClient.connect(this.broker.port());

	private final ScheduledExecutorService devices = Executors.newSingleThreadScheduledExecutor();

	private final PGSimpleDataSource database = (PGSimpleDataSource) DatabaseKind.POSTGRESQL.createEmpty();

	private final JdbcTemplate sql = new JdbcTemplate(this.database);

	private final AtomicInteger sent = new AtomicInteger();

	private final List<ChildProcess> processes = new ArrayList<>();

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path directory;

	@AfterEach
	void stop() {
		this.devices.close();
		this.processes.forEach(ChildProcess::close);
	}

	@Test
	@Tag("promise")
	void theKeysOfTheFirstHandlingDoNotSuppressAReplay() {
		everyReadingGetsOneRightRow("resilient", true, false);
	}

	@ParameterizedTest(name = "{0}, de-duplicated: {1}, killed: {2}")
	@CsvSource({ "resilient,false,false", "resilient,true,true", "replicated,false,false", "replicated,true,false",
			"replicated,true,true" })
	void everyReadingGetsOneRightRow(String preset, boolean deduplicated, boolean killed) {
		boolean replicated = preset.equals("replicated");
		TestApplication application = application(preset, deduplicated);
		this.sql.execute("create table reading (number int, watts float8, received_at timestamptz)");
		ChildProcess faulty = fork(application.properties("bug=true")).awaitAnswer("state", "ACTIVE");
		IntStream.range(0, RIGHT + WRONG).forEach((number) -> sendNext());
		await().until(() -> rows("watts < 1000") == WRONG);
		this.devices.scheduleWithFixedDelay(this::sendNext, 0, 50, TimeUnit.MILLISECONDS);

		ChildProcess leader = fork(application.properties("bug=false")).awaitAnswer("state", "STANDBY");
		faulty.terminate();
		faulty.awaitExit();
		leader.awaitAnswer("state", "ACTIVE");
		ChildProcess asked = replicated ? fork(application).awaitAnswer("state", "STANDBY") : leader;

		RouteOperator operator = operator(asked);
		OffsetDateTime from = this.sql.queryForObject("select min(received_at) from reading where watts < 1000",
				OffsetDateTime.class);
		operator.pause();
		awaitMoreReadings();
		int replayed = operator.replay(from.toInstant());
		assertThat(this.sql.update("delete from reading where received_at >= ?", from)).isBetween(WRONG, replayed);
		if (killed) {
			leader.ask("hang");
		}
		operator.resume();
		if (killed) {
			leader.awaitAnswer("hanging", "true").kill();
			assertThat(rows("number < " + (RIGHT + WRONG))).isStrictlyBetween(RIGHT, RIGHT + WRONG);
			operator = operator((replicated ? asked : fork(application)).awaitAnswer("state", "ACTIVE"));
		}
		awaitMoreReadings();
		this.devices.close();
		if (deduplicated) {
			IntStream.range(RIGHT, RIGHT + DEVICES).forEach(this::send);
		}
		sendNext();

		// On a busy machine, the starts are slow and leave a longer backlog.
		await().atMost(2, TimeUnit.MINUTES).until(() -> rows("number = " + (this.sent.get() - 1)) > 0);
		operator.awaitIdle();
		assertThat(this.sql.queryForList("select number from reading order by number", Integer.class))
			.isEqualTo(IntStream.range(0, this.sent.get()).boxed().toList());
		assertThat(rows("watts <> 1000 + number")).as("wrong rows").isZero();
		assertThat(this.sql.queryForObject("select received_at from reading where number = ?", OffsetDateTime.class,
				RIGHT))
			.isEqualTo(from);
	}

	/** A copy that arrives during the pause has its original before the range. */
	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aRowThatCommittedJustBeforeACrashComesBack(String preset) {
		TestApplication application = application(preset, true).properties("bug=false");
		this.sql.execute("create table reading (number int, watts float8, received_at timestamptz)");
		ChildProcess first = fork(application).awaitAnswer("state", "ACTIVE");
		send(0);
		await().until(() -> rows("true") == 1);
		first.ask("hang");
		send(WRONG / 2);
		first.awaitAnswer("hanging", "true");
		operator(first).requestPause();
		first.kill();
		RouteOperator operator = operator(fork(application).awaitAnswer("state", "ACTIVE"));
		send(0);
		operator.awaitBacklog(2);
		OffsetDateTime from = this.sql.queryForObject("select max(received_at) from reading", OffsetDateTime.class);
		operator.replay(from.toInstant());
		assertThat(this.sql.update("delete from reading where received_at >= ?", from)).isOne();
		operator.resume();
		operator.awaitIdle();
		assertThat(this.sql.queryForList("select number from reading order by number", Integer.class))
			.containsExactly(0, WRONG / 2);
	}

	private TestApplication application(String preset, boolean deduplicated) {
		return TestApplication.of(StarterWithEndpoints.class, Readings.class)
			.web(WebApplicationType.SERVLET)
			.properties("spring.application.name=meters", "management.endpoints.web.exposure.include=mqtt",
					"management.endpoint.mqtt.access=unrestricted", "spring.datasource.url=" + this.database.getUrl(),
					"spring.datasource.username=" + this.database.getUser(),
					"spring.datasource.password=" + this.database.getPassword())
			.mqtt("url=" + this.broker.url(), "preset=" + preset, "inbox.retention=24h",
					"jdbc.initialize-schema=always", "store.path=" + this.directory.resolve("store"))
			.mqtt(deduplicated ? List.of("routes.readings.deduplicate-by=payload.number") : List.of());
	}

	private ChildProcess fork(TestApplication application) {
		this.processes
			.add(application.fork(new ChildJvm().log(this.directory.resolve(this.processes.size() + ".log"))));
		return this.processes.getLast();
	}

	private static RouteOperator operator(ChildProcess process) {
		return new RouteOperator(Integer.parseInt(process.ask("port")), "readings");
	}

	private void sendNext() {
		send(this.sent.getAndIncrement());
	}

	private void send(int number) {
		this.gateway.publish("readings/" + number % DEVICES, 1,
				"{\"number\":" + number + ",\"watts\":" + (1000 + number) + "}");
	}

	private void awaitMoreReadings() {
		int before = this.sent.get();
		await().until(() -> this.sent.get() > before + DEVICES);
	}

	private int rows(String condition) {
		return this.sql.queryForObject("select count(*) from reading where " + condition, Integer.class);
	}

	record Reading(int number, double watts) {
	}

	/**
	 * After the question {@code hang}, the handler stops in the middle of the replay. Its
	 * row has then committed, and the inbox does not know that.
	 */
	static class Readings implements ChildApplication.Answers, TransactionSynchronization {

		private final JdbcTemplate sql;

		private final boolean bug;

		private volatile boolean hangs;

		private volatile boolean hanging;

		Readings(JdbcTemplate sql, @Value("${bug}") boolean bug) {
			this.sql = sql;
			this.bug = bug;
		}

		@MqttRoute(id = "readings", topic = "readings/+")
		void store(Reading reading, MqttDelivery delivery) {
			double watts = (this.bug && reading.number() >= RIGHT) ? reading.watts() / 1000 : reading.watts();
			this.sql.update("insert into reading values (?, ?, ?)", reading.number(), watts,
					delivery.receivedAt().atOffset(ZoneOffset.UTC));
			if (this.hangs && reading.number() == WRONG / 2) {
				TransactionSynchronizationManager.registerSynchronization(this);
			}
		}

		@Override
		public void afterCommit() {
			this.hanging = true;
			new CompletableFuture<>().join();
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			this.hangs |= question.equals("hang");
			return this.hanging;
		}

	}

}
