package io.gobridge.mqtt.application.replicas;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests {@code preset=replicated} with several replicas in one JVM, on Mosquitto and a
 * database with their default settings.
 */
@EnabledIfMosquitto
@Tag("slow")
@Tag("promise")
class ReplicaTests extends ResourceFixture {

	/** More messages than Mosquitto queues for a disconnected client. */
	private static final int BEYOND_QUEUE = 1500;

	private final List<String> handled = Collections.synchronizedList(new ArrayList<>());

	@TempDir
	Path directories;

	private MosquittoBroker broker;

	private TestClient device;

	private DataSource database;

	private int sent;

	private void begin(DatabaseKind kind) {
		this.database = kind.create();
		this.broker = open(MosquittoBroker.run());
		this.device = open(TestClient.connect(this.broker.port()));
	}

	private FleetReplica replica(String... keys) {
		return replica(new DatabaseLink(this.database), keys);
	}

	private FleetReplica replica(DatabaseLink link, String... keys) {
		return open(new FleetReplica(this.broker.url(), link, this.directories.resolve("replica-" + openedCount()),
				this.handled, keys));
	}

	private void send(int count) {
		for (int i = 0; i < count; i++) {
			this.device.publish("readings/1", 1, Integer.toString(this.sent++));
		}
	}

	private List<String> allSent() {
		return IntStream.range(0, this.sent).mapToObj(Integer::toString).toList();
	}

	private void awaitEachOnce() {
		await().until(() -> this.handled.contains(Integer.toString(this.sent - 1)));
		assertThat(List.copyOf(this.handled)).isEqualTo(allSent());
	}

	private void awaitAllInOrder() {
		await().until(() -> this.handled.contains(Integer.toString(this.sent - 1)));
		assertThat(List.copyOf(this.handled).stream().distinct().toList()).isEqualTo(allSent());
	}

	private static void awaitLapse(FleetReplica replica) {
		await().until(() -> replica.problems().contains(Degradation.Reason.LEASE_LAPSED));
	}

	@ParameterizedTest
	@EnumSource
	@Tag("smoke")
	void deploymentsUnderLoadHandleEachMessageOnceAndNeedNoDisk(DatabaseKind kind) {
		begin(kind);
		FleetReplica leader = replica().awaitLeading();
		for (int deployment = 0; deployment < 2; deployment++) {
			FleetReplica next = replica().awaitStandby();
			CompletableFuture<Void> replaced = CompletableFuture.runAsync(leader::close).thenRun(next::awaitLeading);
			while (!replaced.isDone()) {
				int before = this.sent;
				send(10);
				// Stays about 500 messages ahead at most, so that a slow takeover cannot
				// overflow the broker's queue.
				await().pollInterval(Duration.ofMillis(5)).until(() -> this.handled.size() + 500 > before);
			}
			replaced.join();
			assertThat(leader.session.snapshot().takeovers()).isZero();
			leader = next;
		}
		send(1);
		awaitEachOnce();
		assertThat(this.directories).isEmptyDirectory();
	}

	@ParameterizedTest
	@EnumSource
	void aBacklogAndAPauseMoveToTheNextLeader(DatabaseKind kind) {
		begin(kind);
		FleetReplica first = replica().awaitLeading();
		MqttSessionParts parts = first.engine().parts();
		parts.pauses().pausePersistently(parts.registry().find("readings")).join();
		send(BEYOND_QUEUE);
		await().until(() -> parts.router().backlog() == BEYOND_QUEUE);
		first.close();
		FleetReplica second = replica().awaitLeading();
		assertThat(second.template().request("echo", "behind", String.class).join()).isEqualTo("behind!");
		assertThat(this.handled).isEmpty();
		second.engine().parts().pauses().resume("readings").join();
		awaitEachOnce();
		second.close();
		assertThat(new JdbcTemplate(this.database)
			.queryForObject("SELECT SUM(OCTET_LENGTH(CONTENT)) FROM GOBRIDGE_INBOX", Long.class))
			.as("bytes of a drained inbox")
			.isLessThan(20_000);
	}

	@Test
	void theLeaderStaysConnectedThroughAnOutageAndContinuesOnTheSameConnection() {
		begin(DatabaseKind.POSTGRESQL);
		FleetReplica leader = replica().awaitLeading();
		FleetReplica standby = replica().awaitStandby();
		long epoch = leader.session.snapshot().epoch();
		standby.link.cut(true);
		leader.link.cut(true);
		awaitLapse(leader);
		send(BEYOND_QUEUE);
		assertThat(leader.health().getDetails().get("reasons").toString()).contains("HiveMQ CE", "jdbc.url");
		assertThat(standby.isReady()).isTrue();
		assertThat(this.handled).isEmpty();
		standby.link.cut(false);
		leader.link.cut(false);
		awaitEachOnce();
		assertThat(leader.session.snapshot().epoch()).isEqualTo(epoch);
		assertThat(standby.readings.calls).hasValue(0);
	}

	@Test
	void aLeaderWhoseLeaseHasLapsedPutsOffAReconnect() {
		begin(DatabaseKind.H2);
		FleetReplica leader = replica().awaitLeading();
		long epoch = leader.session.snapshot().epoch();
		leader.link.cut(true);
		awaitLapse(leader);
		CompletableFuture<Void> reconnected = leader.session.reconnect();
		send(10);
		await().until(() -> leader.engine().parts().router().snapshot().unsettled() == 10);
		assertThat(leader.session.snapshot().epoch()).isEqualTo(epoch);
		leader.link.cut(false);
		assertThat(reconnected).succeedsWithin(Duration.ofSeconds(30));
		awaitAllInOrder();
	}

	@ParameterizedTest
	@EnumSource
	void aLeaderThatIsCutOffStandsByAndLeadsAgain(DatabaseKind kind) {
		begin(kind);
		FleetReplica first = replica().awaitLeading();
		FleetReplica second = replica().awaitStandby();
		send(100);
		first.link.cut(true);
		send(BEYOND_QUEUE);
		second.awaitLeading();
		awaitAllInOrder();
		long epoch = second.session.snapshot().epoch();
		first.link.cut(false);
		first.awaitStandby();
		assertThat(first.health().getDetails()).as("the backlog is the leader's").doesNotContainKey("inbox");
		send(100);
		awaitAllInOrder();
		assertThat(second.session.snapshot().epoch()).as("the old leader has not dialled").isEqualTo(epoch);
		int calls = first.readings.calls.get();
		second.close();
		first.awaitLeading();
		send(100);
		awaitAllInOrder();
		assertThat(first.readings.calls).hasValue(calls + 100);
	}

	@Test
	void aLeaderThatFindsItsLeaseTakenStaysConnectedUntilItsSuccessorConnects() {
		begin(DatabaseKind.H2);
		FleetReplica first = replica("cluster-id=one").awaitLeading();
		TcpTap slow = open(TcpTap.to(this.broker.port()));
		slow.stall();
		FleetReplica second = replica("cluster-id=one", "url=" + slow.url(), "publish.own-connection=false")
			.awaitStandby();
		first.link.cut(true);
		await().until(() -> second.session.state() == SessionState.CONNECTING);
		first.link.cut(false);
		await().until(first.bean(SessionEngines.class).session("default")::isStopping);
		CompletableFuture.allOf(IntStream.range(0, BEYOND_QUEUE)
			.mapToObj((any) -> this.device.publishAsync("readings/1", 1,
					Integer.toString(this.sent++).getBytes(StandardCharsets.UTF_8), (none) -> {
					}))
			.toArray(CompletableFuture[]::new)).join();
		slow.resume();
		awaitEachOnce();
		first.awaitStandby();
	}

	@Test
	void aStandbyPublishesMakesRequestsNamesTheLeaderAndListsDeadLetters() {
		begin(DatabaseKind.H2);
		FleetReplica leader = replica("route.retry.max-retries=0").awaitLeading();
		FleetReplica standby = replica().awaitStandby();
		this.device.subscribe("commands/#", 1);
		standby.template().publish("commands/1", "reboot").join();
		await().until(() -> this.device.count() == 1);
		assertThat(standby.template().request("echo", "hello", String.class).join()).isEqualTo("hello!");
		String name = leader.engine().parts().replica().leader();
		assertThat(standby.health().getStatus()).isEqualTo(Status.UP);
		assertThat(standby.health().getDetails()).containsEntry("leader", false);
		assertThat(standby.health().getDetails().get("standby").toString()).contains(name);
		this.device.publish("readings/1", 1, "bad");
		await().until(() -> standby.bean(MqttDeadLetters.class).count(DeadLetterQuery.ALL) == 1);
	}

	@Test
	void aReplicaStartsWithoutItsDatabaseAndIsReadyOnceItHasReadTheLease() {
		begin(DatabaseKind.H2);
		DatabaseLink link = new DatabaseLink(this.database);
		link.cut(true);
		FleetReplica replica = replica(link);
		replica.awaitUnready();
		assertThat(replica.problems()).containsExactly(Degradation.Reason.LEASE_LAPSED);
		link.cut(false);
		await().until(replica::isReady);
		replica.awaitLeading();
	}

	@Test
	void aReplicaThatTheBrokerRefusesIsNotReadyAndGivesUpTheLease() {
		this.database = DatabaseKind.H2.create();
		this.broker = open(MosquittoBroker.builder().user("fleet", "right").start());
		FleetReplica refused = replica("username=fleet", "password=wrong");
		refused.awaitUnready();
		assertThat(refused.health().getDetails().get("reasons").toString()).contains("publish.own-connection=false");
		FleetReplica accepted = replica("username=fleet", "password=right").awaitLeading();
		assertThat(accepted.isReady()).isTrue();
		assertThat(refused.awaitStandby().isReady()).isFalse();
	}

	@Test
	void aStandbyIsReadyOnceItHasReachedTheBroker() {
		begin(DatabaseKind.H2);
		replica("cluster-id=one").awaitLeading();
		TcpTap tap = open(TcpTap.to(this.broker.port()));
		tap.refuse();
		FleetReplica standby = replica("cluster-id=one", "url=" + tap.url());
		await().until(() -> !standby.isReady());
		await().untilAsserted(() -> assertThat(standby.health().getDetails().get("reasons").toString())
			.contains("not ready", "gobridge.mqtt.url"));
		tap.welcome();
		await().until(() -> standby.isReady() && standby.problems().isEmpty());
		tap.refuse();
		tap.cutAll();
		await().until(() -> standby.problems().contains(Degradation.Reason.PUBLISH_CONNECTION));
		assertThat(standby.isReady()).as("a later outage hits all replicas").isTrue();
	}

	@Test
	void aReplicaThatHasNeverReachedTheBrokerLeavesTheLeaseAlone() {
		begin(DatabaseKind.H2);
		TcpTap tap = open(TcpTap.to(this.broker.port()));
		tap.refuse();
		FleetReplica unreached = replica("cluster-id=one", "url=" + tap.url());
		FleetReplica working = replica("cluster-id=one").awaitLeading();
		assertThat(leaseNumber()).isOne();
		working.close();
		assertThat(unreached.isReady()).isFalse();
		send(10);
		tap.welcome();
		awaitEachOnce();
		await().until(unreached::isReady);
	}

	@Test
	void aLeaseThatWentBackIsReportedAndItsNumberIsNotUsedAgain() {
		begin(DatabaseKind.H2);
		replica().awaitLeading().close();
		FleetReplica replica = replica().awaitLeading();
		new JdbcTemplate(this.database).update("UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = 1, HOLDER = NULL");
		await().until(() -> leaseNumber() == 3);
		replica.awaitLeading();
		assertThat(replica.engine().parts().losses().count(Loss.LEASE_WENT_BACK)).isOne();
		send(10);
		awaitEachOnce();
	}

	@Test
	void aStopDuringAnOutageEndsAndTheBrokerKeepsTheUnacknowledgedMessages() {
		begin(DatabaseKind.H2);
		FleetReplica first = replica().awaitLeading();
		first.link.cut(true);
		awaitLapse(first);
		send(100);
		first.close();
		replica().awaitLeading();
		awaitEachOnce();
	}

	@Test
	void theLeaseIsFreedOnlyWhenTheBrokerHasReadTheAcknowledgements() {
		begin(DatabaseKind.H2);
		TcpTap tap = open(TcpTap.to(this.broker.port()));
		FleetReplica first = replica("cluster-id=one", "url=" + tap.url(), "publish.own-connection=false")
			.awaitLeading();
		FleetReplica second = replica("cluster-id=one").awaitStandby();
		tap.hold(TcpTap.Direction.TO_BROKER);
		send(100);
		awaitEachOnce();
		ManagedSession session = first.bean(SessionEngines.class).session("default");
		CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close);
		await().pollInterval(Duration.ofMillis(5)).until(session::isStopping);
		await().during(Duration.ofSeconds(1)).until(() -> leaseNumber() == 1);
		tap.release(TcpTap.Direction.TO_BROKER);
		closed.join();
		second.awaitLeading();
		send(1);
		awaitEachOnce();
	}

	@Test
	void qos0WaitsOnTheHeapAndIsReportedIfTheTenureEnds() {
		begin(DatabaseKind.H2);
		FleetReplica first = replica().awaitLeading();
		MqttSessionParts parts = first.engine().parts();
		first.link.cut(true);
		for (int i = 0; i < 5; i++) {
			this.device.publish("readings/1", 0, "lost");
		}
		send(1);
		await().until(() -> parts.router().snapshot().unsettled() == 1);
		replica().awaitLeading();
		first.link.cut(false);
		first.awaitStandby();
		awaitEachOnce();
		assertThat(parts.losses().count(Loss.CLOSING)).isEqualTo(5);
	}

	@Test
	void aCallThatFailsAfterTheTenureMakesNoDeadLetter() {
		begin(DatabaseKind.H2);
		FleetReplica first = replica("route.retry.max-retries=0").awaitLeading();
		FleetReplica second = replica().awaitStandby();
		first.readings.failsAfter = new CompletableFuture<>();
		send(1);
		await().until(() -> first.readings.calls.get() == 1);
		first.link.cut(true);
		second.awaitLeading();
		awaitEachOnce();
		first.readings.failsAfter.complete(null);
		first.link.cut(false);
		first.awaitStandby();
		assertThat(first.bean(MqttRouteRegistry.class).routes()).allMatch((route) -> route.deadLettered() == 0);
		assertThat(second.bean(MqttDeadLetters.class).count()).isZero();
	}

	@Test
	void aLeaderWhosePasswordIsRevokedLeavesTheLeaseToOneThatIsAccepted() {
		this.database = DatabaseKind.H2.create();
		this.broker = open(MosquittoBroker.builder().user("old", "right").user("new", "right").start());
		FleetReplica revoked = replica("username=old", "password=right").awaitLeading();
		FleetReplica accepted = replica("username=new", "password=right").awaitStandby();
		this.broker.changePassword("old", "other");
		this.broker.stop();
		this.broker.start();
		accepted.awaitLeading();
		assertThat(revoked.awaitStandby().isReady()).isTrue();
	}

	@Test
	void aTakeoverThatCannotWriteTheInboxIsReportedAndContinuesWhenItCan() {
		begin(DatabaseKind.H2);
		JdbcTemplate sql = new JdbcTemplate(this.database);
		sql.execute("ALTER TABLE GOBRIDGE_INBOX ADD CONSTRAINT FULL_DISK CHECK (START_AT < 0)");
		FleetReplica replica = replica();
		await().until(() -> replica.problems().contains(Degradation.Reason.INBOX_BLOCKED));
		assertThat(replica.engine().parts().replica().isConfirmed()).isFalse();
		sql.execute("ALTER TABLE GOBRIDGE_INBOX DROP CONSTRAINT FULL_DISK");
		replica.awaitLeading();
	}

	@Test
	void aPauseThatADeposedLeaderCouldNotStoreDoesNotReturnWithIt() {
		begin(DatabaseKind.H2);
		FleetReplica first = replica().awaitLeading();
		MqttSessionParts parts = first.engine().parts();
		new JdbcTemplate(this.database).execute(
				"ALTER TABLE GOBRIDGE_LEDGER_FILTER ADD CONSTRAINT NO_PAUSES CHECK (FILTER NOT LIKE '$gobridge/%')");
		first.link.cut(true);
		assertThat(parts.pauses().pausePersistently(parts.registry().find("readings")))
			.failsWithin(Duration.ofSeconds(30));
		FleetReplica second = replica().awaitLeading();
		first.link.cut(false);
		first.awaitStandby();
		second.close();
		first.awaitLeading();
		send(1);
		awaitEachOnce();
		assertThat(parts.losses().count(Loss.PAUSE_ENDED)).isOne();
	}

	private long leaseNumber() {
		return new JdbcTemplate(this.database).queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE",
				Long.class);
	}

}
