package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests how replicas learn whether a broker allows a second connection, for publishing,
 * beside the session's own. The leader finds out with a short trial connection (the
 * probe), and stores the result (the verdict) in the database.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class BrokerVerdictTests {

	private static final int UNSPECIFIED_ERROR = 0x80;

	private static final int IMPLEMENTATION_SPECIFIC_ERROR = 0x83;

	private static final int IDENTIFIER_NOT_VALID = 0x85;

	private static final int BAD_PASSWORD = 0x86;

	private static final int SERVER_UNAVAILABLE = 0x88;

	private static final int QUOTA_EXCEEDED = 0x97;

	private static final String VERDICT = "SECOND_CONNECTION";

	private static final Optional<byte[]> NOTHING = Optional.of(new byte[0]);

	@TempDir
	Path directory;

	private FleetReadings site;

	private ScriptedBroker server;

	@BeforeEach
	void begin() {
		this.site = new FleetReadings(DatabaseKind.H2.create(), this.directory);
		this.server = this.site.open(ScriptedBroker.run());
	}

	@AfterEach
	void close() {
		// Closes the broker first. Otherwise a stopping leader would wait for the next
		// leader to take over its connection.
		this.server.close();
		this.site.close();
	}

	private void answer(Responder first) {
		this.server.respondWith(first.or(Responder.standard()).or(Responder.acknowledging()));
	}

	private void refuse(int code, Predicate<ReceivedPacket.Connect> whom) {
		answer((packet) -> (packet.type() == PacketType.CONNECT && whom.test(packet.connect()))
				? Optional.of(Packets.connack().reasonCode(code).build()) : Optional.empty());
	}

	private void hangUpOn(Predicate<ReceivedPacket.Connect> whom) {
		answer((packet) -> {
			if (packet.type() != PacketType.CONNECT || !whom.test(packet.connect())) {
				return Optional.empty();
			}
			connections(whom).forEach(ScriptedConnection::close);
			return NOTHING;
		});
	}

	private static boolean isSession(ReceivedPacket.Connect connect) {
		return connect.clientId().equals("fleet");
	}

	private List<ScriptedConnection> connections(Predicate<ReceivedPacket.Connect> which) {
		return this.server.connections()
			.stream()
			.filter((one) -> one.packets(PacketType.CONNECT).stream().map(ReceivedPacket::connect).anyMatch(which))
			.toList();
	}

	private FleetReplica replica(String... keys) {
		return this.site.replica(this.server.url(), keys);
	}

	private void stop(FleetReplica leader) {
		List<ScriptedConnection> old = connections(BrokerVerdictTests::isSession);
		long number = leaseNumber();
		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close);
		await().until(() -> leaseNumber() > number);
		old.forEach(ScriptedConnection::close);
		closed.join();
	}

	private long leaseNumber() {
		return this.site.sql.queryForObject("SELECT LEASE_NUMBER FROM GOBRIDGE_SESSION_LEASE", Long.class);
	}

	private static void assertPublishes(FleetReplica replica) {
		await().ignoreExceptions()
			.until(() -> replica.template().publish("commands", "works").thenApply((sent) -> true).join());
	}

	@Test
	void aWrongPasswordDoesNotDisplaceALeaderThatStalls() {
		refuse(BAD_PASSWORD, (connect) -> "wrong".equals(connect.username()));
		FleetReplica leader = replica().awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		replica("username=wrong").awaitUnready();
		leader.link.cut(true);
		await().during(Duration.ofSeconds(6)).until(() -> leaseNumber() == 1);
		leader.link.cut(false);
	}

	@Test
	void oneCutConnectionIsNoVerdictAndItsProbeLeavesNoSession() {
		AtomicBoolean cut = new AtomicBoolean();
		answer((packet) -> {
			List<ScriptedConnection> sessions = connections(BrokerVerdictTests::isSession);
			if (packet.type() == PacketType.CONNECT && !isSession(packet.connect()) && !sessions.isEmpty()
					&& !cut.getAndSet(true)) {
				sessions.forEach(ScriptedConnection::close);
			}
			return Optional.empty();
		});
		replica().awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		assertThat(cut).isTrue();
		assertThat(connections((connect) -> !isSession(connect) && !connect.cleanStart()))
			.allSatisfy((probe) -> assertThat(probe.packets(PacketType.DISCONNECT)).singleElement()
				.satisfies((
						packet) -> assertThat(packet.disconnect().properties().number(Property.SESSION_EXPIRY_INTERVAL))
							.contains(0L)));
	}

	@Test
	void aBrokerThatCutsTheSessionForEachProbeIsAskedTwice() {
		answer((packet) -> {
			if (packet.type() == PacketType.CONNECT && !isSession(packet.connect())) {
				connections(BrokerVerdictTests::isSession).forEach(ScriptedConnection::close);
			}
			return Optional.empty();
		});
		FleetReplica leader = replica();
		this.site.awaitRecord(VERDICT, "SAME_CLIENT");
		assertPublishes(leader);
		assertThat(connections(BrokerVerdictTests::isSession)).hasSize(3);
	}

	@Test
	void theNextLeadersCorrectionReachesTheStandby() {
		refuse(QUOTA_EXCEEDED, (connect) -> !isSession(connect) && "first".equals(connect.username()));
		FleetReplica first = replica("username=first").awaitLeading();
		this.site.awaitRecord(VERDICT, "REFUSED");
		List<FleetReplica> others = List.of(replica("publish.timeout=1s"), replica("publish.timeout=1s"));
		stop(first);
		this.site.awaitRecord(VERDICT, "COEXISTS");
		others.forEach(BrokerVerdictTests::assertPublishes);
	}

	@Test
	void aRefusalThatPassesIsForgotten() {
		AtomicBoolean full = new AtomicBoolean(true);
		refuse(QUOTA_EXCEEDED, (connect) -> !isSession(connect) && full.get());
		replica().awaitLeading();
		this.site.awaitRecord(VERDICT, "REFUSED");
		FleetReplica standby = replica("publish.timeout=1s").awaitStandby();
		full.set(false);
		this.site.awaitRecord(VERDICT, "COEXISTS");
		assertPublishes(standby);
		assertThat(leaseNumber()).isOne();
	}

	@Test
	void aBrokerThatBeginsToRefuseOtherIdentifiersGetsALeaderAgain() {
		AtomicBoolean strict = new AtomicBoolean();
		refuse(IDENTIFIER_NOT_VALID, (connect) -> !isSession(connect) && strict.get());
		FleetReplica leader = replica("publish.timeout=1s").awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		strict.set(true);
		connections((connect) -> !isSession(connect)).forEach(ScriptedConnection::close);
		await().until(() -> leader.session.snapshot()
			.degradations()
			.stream()
			.anyMatch((problem) -> problem.problem().contains("refuses the connection for publishing")));

		// One failed round of connection attempts, as in a restart of the broker, makes
		// the leader give up its lease.
		refuse(IDENTIFIER_NOT_VALID, (connect) -> true);
		connections(BrokerVerdictTests::isSession).forEach(ScriptedConnection::close);
		leader.awaitStandby();
		refuse(IDENTIFIER_NOT_VALID, (connect) -> !isSession(connect));

		await().atMost(Duration.ofMinutes(3)).until(() -> leader.session.snapshot().connAck() != null);
		assertThat(leaseNumber()).isEqualTo(2);
	}

	@Test
	void aLeaderThatNeverReachesTheBrokerLetsAWorkingReplicaLead() {
		refuse(SERVER_UNAVAILABLE, (connect) -> "cut-off".equals(connect.username()));
		FleetReplica first = replica().awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		FleetReplica cutOff = replica("username=cut-off");
		stop(first);
		await().until(() -> cutOff.session.state() == SessionState.CONNECTING);
		FleetReplica restarted = replica();
		await().until(() -> restarted.session.state() == SessionState.ACTIVE);
		cutOff.awaitStandby();
	}

	@Test
	void aBrokerThatHangsUpOnOtherIdentifiersGetsALeader(CapturedOutput output) {
		hangUpOn((connect) -> !isSession(connect));
		FleetReplica leader = replica();
		this.site.awaitRecord(VERDICT, "REFUSED");
		assertPublishes(leader);
		await().until(() -> leader.isReady() && leader.problems().isEmpty());
		assertThat(output).contains("publish.own-connection=false");
	}

	@ParameterizedTest
	@ValueSource(ints = { UNSPECIFIED_ERROR, IMPLEMENTATION_SPECIFIC_ERROR })
	void afterARefusalWithoutAReasonOnlyTheLeaderConnectsAsTheSession(int code) {
		List<Map.Entry<String, String>> holderAtEachDial = new CopyOnWriteArrayList<>();
		refuse(code, (connect) -> {
			if (isSession(connect)) {
				holderAtEachDial.add(Map.entry(connect.username(),
						this.site.sql.queryForList("SELECT HOLDER FROM GOBRIDGE_SESSION_LEASE", String.class)
							.toString()));
			}
			return !isSession(connect);
		});
		FleetReplica first = replica("username=first").awaitLeading();
		this.site.awaitRecord(VERDICT, "REFUSED");
		FleetReplica second = replica("username=second").awaitStandby();
		await().until(() -> first.isReady() && second.isReady() && second.problems().isEmpty());
		List<Map.Entry<String, String>> expected = List.of(Map.entry("first", List.of(name(first)).toString()),
				Map.entry("second", List.of(name(second)).toString()));

		stop(first);
		assertPublishes(second.awaitLeading());
		assertThat(holderAtEachDial).hasSameElementsAs(expected);
	}

	@Test
	void aStandbyThatIsRefusedWithoutAReasonDoesNotBlameTheNetwork() {
		refuse(UNSPECIFIED_ERROR, (connect) -> "wrong".equals(connect.username()));
		replica().awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		FleetReplica standby = replica("username=wrong");
		standby.awaitUnready();
		await().untilAsserted(() -> assertThat(standby.session.snapshot().degradations()).map(Degradation::remedy)
			.anyMatch((remedy) -> remedy.contains("check the credentials"))
			.noneMatch((remedy) -> remedy.contains("network")));
		assertThat(connections(BrokerVerdictTests::isSession)).hasSize(1);
	}

	private static String name(FleetReplica replica) {
		return replica.engine().parts().replica().name();
	}

	@Test
	void aLeaderThatWasNeverAcceptedIsNotReady() {
		hangUpOn((connect) -> true);
		FleetReplica replica = replica();
		await().during(Duration.ofSeconds(1))
			.until(() -> replica.session.state() == SessionState.CONNECTING && !replica.isReady());
	}

	@Test
	void theSecondConnectionReturnsWhileTheSessionReadsNothing() {
		answer((packet) -> Optional.empty());
		FleetReplica leader = replica("publish.timeout=1s").awaitLeading();
		this.site.awaitRecord(VERDICT, "COEXISTS");
		// Silences the session's connection. To the client, that is the same as answers
		// that are stuck behind unread messages.
		connections(BrokerVerdictTests::isSession).forEach(ScriptedConnection::stall);
		connections((connect) -> !isSession(connect)).forEach(ScriptedConnection::close);
		assertPublishes(leader);
		assertThat(leader.session.snapshot().epoch()).isOne();
	}

}
