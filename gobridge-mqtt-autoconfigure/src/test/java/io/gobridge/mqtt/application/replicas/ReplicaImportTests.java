package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.inbox.log.LogRecovery;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreDirectory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that stored messages and pauses are imported when a session moves from a
 * directory to {@code preset=replicated}, to another client identifier or database, or
 * back.
 */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ReplicaImportTests extends ResourceFixture {

	private static final String RESILIENT = "preset=resilient";

	private static final String IMPORT = "store.import-from=fleet/default";

	private static final String NO_RETRIES = "route.retry.max-retries=0";

	private final List<String> handled = Collections.synchronizedList(new ArrayList<>());

	@TempDir
	Path old;

	@TempDir
	Path empty;

	private MosquittoBroker broker;

	private TestClient device;

	private DataSource database;

	private int sent;

	@BeforeEach
	void begin() {
		this.database = DatabaseKind.H2.create();
		this.broker = open(MosquittoBroker.run());
		this.device = open(TestClient.connect(this.broker.port()));
	}

	private FleetReplica start(Path directory, String... keys) {
		// The directory goes in as a command-line argument, to override the system
		// property that gives each test class a single directory.
		return open(
				new FleetReplica(this.broker.url(), new DatabaseLink(this.database), directory, this.handled, keys));
	}

	private static MqttSessionParts parts(FleetReplica replica) {
		return replica.engine().parts();
	}

	private static long deadLetters(FleetReplica replica) {
		return replica.bean(MqttDeadLetters.class).count(DeadLetterQuery.ALL);
	}

	private static String report(FleetReplica replica, Degradation.Reason reason) {
		await().until(() -> replica.problems().contains(reason));
		return replica.session.snapshot()
			.degradations()
			.stream()
			.filter((problem) -> problem.reason() == reason)
			.map(Degradation::text)
			.collect(Collectors.joining("\n"));
	}

	private void send(int count) {
		for (int i = 0; i < count; i++) {
			this.device.publish("readings/1", 1, Integer.toString(this.sent++));
		}
	}

	/** Pauses the route, and fills its backlog. */
	private FleetReplica withBacklog(FleetReplica replica, int count) {
		MqttSessionParts parts = parts(replica.awaitLeading());
		parts.pauses().pausePersistently(parts.registry().find("readings")).join();
		send(count);
		await().until(() -> parts.router().backlog() == count);
		return replica;
	}

	private void resumeWithPause(FleetReplica replica) {
		assertThat(parts(replica).pauses().status("readings")).as("the pause").isNotNull();
		parts(replica).pauses().resume("readings").join();
	}

	private List<String> awaitLast() {
		send(1);
		await().until(() -> this.handled.contains(Integer.toString(this.sent - 1)));
		return List.copyOf(this.handled);
	}

	private List<String> allSent() {
		return IntStream.range(0, this.sent).mapToObj(Integer::toString).toList();
	}

	private static long rows(DataSource database, String table) {
		return new JdbcTemplate(database).queryForObject("SELECT COUNT(*) FROM GOBRIDGE_" + table, Long.class);
	}

	private static String url(DataSource database) {
		return ((DriverManagerDataSource) database).getUrl();
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aRunningApplicationIsReplacedUnderLoad(DatabaseKind kind, CapturedOutput output) {
		this.database = kind.create();
		FleetReplica resilient = start(this.old, RESILIENT, NO_RETRIES).awaitLeading();
		send(20);
		this.device.publish("readings/1", 1, "bad");
		await().until(() -> deadLetters(resilient) == 1);
		withBacklog(resilient, 1200);
		FleetReplica without = start(this.empty, IMPORT).awaitStandby();
		FleetReplica heir = start(this.old, IMPORT).awaitStandby();
		assertThat(report(without, Degradation.Reason.IMPORT_PENDING)).contains("old store.path", "store.import-from");
		assertThat(heir.problems()).isEmpty();
		assertThat(heir.isReady()).isTrue();
		assertThat(without.isReady()).as("a rollout must not stop the old process for it").isFalse();
		assertThat(rows(this.database, "SESSION_LEASE")).isZero();

		CompletableFuture<Void> replaced = CompletableFuture.runAsync(resilient::close).thenRun(heir::awaitLeading);
		// Sends during the takeover, but no more than the broker can queue if the import
		// is slow.
		await().pollInterval(Duration.ofMillis(5)).until(() -> {
			send((this.sent < 2000) ? 1 : 0);
			return replaced.isDone();
		});
		replaced.join();

		assertThat(deadLetters(without)).isOne();
		await().until(() -> without.problems().isEmpty());
		heir.close();
		resumeWithPause(without.awaitLeading());
		assertThat(awaitLast()).isEqualTo(allSent());
		assertThat(this.empty).isEmptyDirectory();
		assertThat(output).contains("importing 2 subscription(s)").doesNotContain("no session is configured for");
	}

	@Test
	void retriesAnOutboxAndManyDeadLettersComeAlongAndTheDirectoryIsFreed(CapturedOutput output) {
		FleetReplica failing = start(this.old, RESILIENT, NO_RETRIES, "route.isolate-failures=false").awaitLeading();
		IntStream.range(0, 150).forEach((each) -> this.device.publish("readings/" + each, 1, "bad"));
		await().until(() -> deadLetters(failing) == 150);
		failing.close();
		FleetReplica retrying = start(this.old, RESILIENT, NO_RETRIES, "route.on-failure=retry-later",
				"route.retry-later.initial-interval=1h")
			.awaitLeading();
		this.device.publish("readings/1", 1, "bad");
		assertThat(awaitLast()).isEqualTo(allSent());
		retrying.close();
		FleetReplica offline = start(this.old, RESILIENT, "url=tcp://127.0.0.1:" + Ports.free(),
				"publish.outbox.store=embedded");
		List.of("a", "b", "c")
			.forEach((command) -> offline.template().publishDurably("commands/1", command).stored().join());
		offline.close();
		this.device.subscribe("commands/#", 1);

		FleetReplica heir = start(this.old, IMPORT, NO_RETRIES, "publish.outbox.store=jdbc");

		await().until(() -> deadLetters(heir) == 151 && this.device.count() == 3 && heir.problems().isEmpty());
		assertThat(this.device.messages()).extracting((message) -> message.payload()).containsExactly("a", "b", "c");
		assertThat(output).contains("import from [fleet/default] finished");
		await().ignoreExceptions().untilAsserted(() -> StoreDirectory.lock(this.old, "").release());
	}

	@Test
	void anInterruptedImportIsCompletedByTheNextAttempt() throws IOException {
		withBacklog(start(this.old, RESILIENT, "inbox.max-size=1MB"), 3000).close();
		Path inbox = this.old.resolve("inbox/default");
		int segments = LogRecovery.segmentsIn(inbox).size();
		JdbcTemplate jdbc = new JdbcTemplate(this.database);
		AtomicBoolean interrupted = new AtomicBoolean();
		this.database = beforeEachStatement(this.database, () -> {
			if (LogRecovery.segmentsIn(inbox).size() == segments - 1 && interrupted.compareAndSet(false, true)) {
				jdbc.update("UPDATE GOBRIDGE_SESSION_LEASE SET HOLDER = NULL");
			}
			return null;
		});

		FleetReplica heir = start(this.old, IMPORT).awaitLeading();

		assertThat(segments).isGreaterThan(2);
		assertThat(jdbc.queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE", Long.class)).isEqualTo(2);
		resumeWithPause(heir);
		assertThat(awaitLast()).isEqualTo(allSent());
	}

	private static DataSource beforeEachStatement(DataSource database, Callable<?> action) {
		return new DelegatingDataSource(database) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
						new Class<?>[] { Connection.class }, (proxy, method, arguments) -> {
							if (method.getName().equals("prepareStatement")) {
								action.call();
							}
							return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
						});
			}

		};
	}

	@Test
	void backlogsThatAChangeOfThePresetLeavesBehindAreReportedAndImportedInBothDirections() {
		withBacklog(start(this.old, RESILIENT), 10).close();
		FleetReplica forgetful = start(this.old);
		assertThat(report(forgetful, Degradation.Reason.INBOX_STRANDED)).contains("holds 10 messages",
				"add 'fleet/default' to gobridge.mqtt.store.import-from");
		forgetful.close();
		FleetReplica replica = start(this.old, IMPORT).awaitLeading();
		send(5);
		await().until(() -> parts(replica).router().backlog() == 15);
		replica.close();

		FleetReplica back = start(this.empty, RESILIENT);
		assertThat(report(back, Degradation.Reason.INBOX_STRANDED)).contains("'fleet' in the database",
				"holds 15 messages", "add 'fleet/default' to");
		back.close();
		resumeWithPause(start(this.empty, RESILIENT, IMPORT).awaitLeading());

		assertThat(awaitLast()).isEqualTo(allSent());
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void onlyTheAbandonedBacklogOfAnotherIdentifierIsReportedAndItCanBeImported(DatabaseKind kind) {
		this.database = kind.create();
		FleetReplica gone = withBacklog(start(this.empty, "client-id=gone"), 30);
		FleetReplica running = start(this.empty, "client-id=running").awaitLeading();
		parts(running).pauses().pausePersistently(parts(running).registry().find("readings")).join();
		// Cuts the replica off, so that its rows stay as if its machine had vanished.
		gone.link.cut(true);
		open(() -> gone.link.cut(false));
		this.device.publish("readings/1", 1, "theirs");
		await().until(() -> parts(running).router().backlog() == 1);
		FleetReplica successor = start(this.empty, "client-id=running").awaitStandby();
		JdbcTemplate jdbc = new JdbcTemplate(this.database);
		String state = "SELECT LEASE_NUMBER, BEAT, FILE_ID, START_AT FROM GOBRIDGE_SESSION_LEASE L JOIN GOBRIDGE_INBOX I "
				+ "ON I.INBOX_ID = L.INBOX_ID WHERE CLIENT_ID = 'gone' ORDER BY FILE_ID, START_AT";
		await().until(() -> gone.problems().contains(Degradation.Reason.LEASE_LAPSED));
		List<Map<String, Object>> before = jdbc.queryForList(state);

		FleetReplica watching = start(this.empty);
		running.close();
		await().until(() -> parts(successor).router().backlog() == 1);

		assertThat(report(watching, Degradation.Reason.INBOX_STRANDED))
			.contains("'gone' in the database holds 30 messages", "add 'gone' to gobridge.mqtt.store.import-from")
			.doesNotContain("running");
		assertThat(jdbc.queryForList(state)).isEqualTo(before);
		watching.close();
		start(this.empty, "store.import-from=gone").awaitLeading();
		assertThat(awaitLast()).isEqualTo(allSent());
		await().until(() -> successor.problems().isEmpty());
		assertThat(this.empty).isEmptyDirectory();
	}

	@Test
	void theInboxOfARunningMemberIsNotImported() {
		FleetReplica member = withBacklog(start(this.empty, "client-id=member"), 3);

		FleetReplica importer = start(this.empty, "store.import-from=member");

		assertThat(report(importer, Degradation.Reason.IMPORT_PENDING)).contains("still use the inbox of [member]");
		member.close();
		importer.awaitLeading();
		assertThat(awaitLast()).isEqualTo(allSent());
	}

	@Test
	void whatStaysInTheApplicationsDatabaseIsReportedAndImportedWhenJdbcUrlIsSet(CapturedOutput output) {
		FleetReplica first = start(this.empty, NO_RETRIES).awaitLeading();
		this.device.publish("readings/1", 1, "bad");
		await().until(() -> deadLetters(first) == 1);
		withBacklog(first, 10).close();
		FleetReplica offline = start(this.old, "preset=none", "session.mode=ephemeral",
				"url=tcp://127.0.0.1:" + Ports.free(), "publish.outbox.store=jdbc", "publish.outbox.name=former");
		offline.template().publishDurably("commands/1", "reboot").stored().join();
		offline.close();
		DataSource second = DatabaseKind.H2.create();
		String[] keys = { "jdbc.url=" + url(second), "publish.outbox.store=jdbc",
				"store.import-from=jdbc:fleet/default,jdbc:former" };
		FleetReplica forgetful = start(this.empty, keys[0], keys[1]);
		assertThat(report(forgetful, Degradation.Reason.INBOX_STRANDED))
			.contains("'fleet' in the application's database holds 10 messages", "add 'jdbc:fleet/default' to");
		assertThat(output).contains("The application's database holds records of 'fleet/default'", "'jdbc:former'");
		forgetful.close();
		this.device.subscribe("commands/#", 1);

		FleetReplica moved = start(this.empty, keys).awaitLeading();

		resumeWithPause(moved);
		assertThat(awaitLast()).isEqualTo(allSent());
		await().until(() -> this.device.count() == 1);
		assertThat(rows(second, "DEAD_LETTER")).isOne();
		assertThat(rows(this.database, "DEAD_LETTER")).isZero();
		assertThat(rows(this.database, "LEDGER_FILTER")).isZero();
	}

	@Test
	void aJdbcUrlThatLeadsToTheApplicationsDatabaseLosesNothingToAnImport() {
		FleetReplica first = start(this.empty, NO_RETRIES).awaitLeading();
		this.device.publish("readings/1", 1, "bad");
		await().until(() -> deadLetters(first) == 1);
		withBacklog(first, 10).close();

		FleetReplica same = start(this.empty, "jdbc.url=" + url(this.database) + ";LOCK_TIMEOUT=2000",
				"store.import-from=jdbc:fleet/default")
			.awaitLeading();

		assertThat(deadLetters(same)).isOne();
		resumeWithPause(same);
		assertThat(awaitLast()).isEqualTo(allSent());
	}

}
