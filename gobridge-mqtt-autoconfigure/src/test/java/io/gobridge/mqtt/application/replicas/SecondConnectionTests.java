package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.publish.RequestOutcome;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a replica's second connection, which is for publishing, on brokers that allow a
 * user only one session. A trial connection, the probe, detects such a broker.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class SecondConnectionTests {

	private static final String KEY = "publish.own-connection=false";

	private static final int NOT_AUTHORIZED = 0x87;

	private static final int SESSION_TAKEN_OVER = 0x8E;

	private static final int QUOTA_EXCEEDED = 0x97;

	@TempDir
	Path directory;

	@AutoClose
	private FleetReadings site;

	private MosquittoBroker broker;

	private TestClient device;

	private int sent;

	@BeforeEach
	void createDatabase() {
		this.site = new FleetReadings(DatabaseKind.H2.create(), this.directory);
	}

	/**
	 * Starts or restarts the broker. With {@code usersAreClients}, Mosquitto replaces the
	 * client identifier with the user name, so a second connection displaces the first.
	 */
	private void startBroker(boolean usersAreClients) {
		String setting = "use_username_as_clientid " + usersAreClients;
		if (this.broker == null) {
			this.broker = this.site.open(MosquittoBroker.builder()
				.persistent()
				.user("fleet", "secret")
				.user("device", "secret")
				.listenerConfig(setting)
				.start());
		}
		else {
			this.broker.changeListeners(setting);
			this.broker.start();
		}
		this.device = this.site.open(TestClient.connect(this.broker.port(), "device",
				(connect) -> connect.simpleAuth()
					.username("device")
					.password("secret".getBytes(UTF_8))
					.applySimpleAuth()));
	}

	private static String[] login(String... keys) {
		return Stream.concat(Stream.of("username=fleet", "password=secret"), Stream.of(keys)).toArray(String[]::new);
	}

	private FleetReplica replica(String... keys) {
		return this.site.replica(this.broker.url(), login(keys));
	}

	private void send(int count) {
		for (int i = 0; i < count; i++) {
			this.device.publish("readings/1", 1, Integer.toString(this.sent++));
		}
	}

	private <T> T duringTraffic(CompletableFuture<T> event) {
		int before = this.sent;
		await().until(() -> {
			// Sends at most 600 messages, so that the broker can queue them all on a busy
			// machine.
			send((this.sent - before < 600) ? 10 : 0);
			return event.isDone();
		});
		return event.join();
	}

	private static long warnings(CapturedOutput output) {
		return output.getAll().lines().filter((line) -> line.contains("WARN") && line.contains(KEY)).count();
	}

	private long connections() {
		return this.broker.log().lines().filter((line) -> line.matches(".*New client .* as fleet.*")).count();
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	@Tag("promise")
	void queuedAndLiveMessagesSurviveOneReplicaAndThenTwo(String version, CapturedOutput output) {
		startBroker(true);
		String protocol = "session.protocol=" + version;
		replica(KEY, protocol).awaitLeading().close();
		send(200);
		FleetReplica first = duringTraffic(CompletableFuture.supplyAsync(() -> replica(protocol)));
		send(100);
		this.site.awaitReadings(this.sent);
		first.awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "SAME_CLIENT");
		assertThat(warnings(output)).isOne();
		long settled = connections();

		FleetReplica second = duringTraffic(CompletableFuture.supplyAsync(() -> replica(protocol)));
		await().until(() -> second.isReady() && second.problems().isEmpty());
		this.device.subscribe("commands", 1);
		first.template().publish("commands", "over the session's connection".getBytes(UTF_8)).join();
		await().until(() -> this.device.count() == 1);
		assertThat(connections()).isEqualTo(settled);

		duringTraffic(CompletableFuture.runAsync(first::close).thenRun(second::awaitLeading));
		send(1);
		this.site.awaitReadings(this.sent);
		second.close();
		send(200);
		replica(protocol).awaitLeading();
		this.site.awaitReadings(this.sent);
		assertThat(connections()).as("one for each later leader").isEqualTo(settled + 2);
		assertThat(warnings(output)).as("one for each replica").isEqualTo(3);
		assertThat(output).doesNotContain("another client", "was lost");
	}

	@Test
	void atTheVeryFirstStartRequestsMoveToTheSessionsConnection(CapturedOutput output) {
		startBroker(true);
		FleetReplica replica = replica().awaitLeading();
		send(10);
		this.site.awaitReadings(10);
		assertThat(replica.template().request("echo", "hello", String.class).join()).isEqualTo("hello!");
		assertThat(replica.engine().parts().requests().count(RequestOutcome.SUCCESS)).isOne();
		await().until(() -> replica.isReady() && replica.problems().isEmpty());
		assertThat(warnings(output)).isOne();
	}

	@Test
	void aPublishFromBeforeTheProbeIsSentAfterwards() {
		startBroker(true);
		this.device.subscribe("commands", 1);
		DatabaseLink link = new DatabaseLink(this.site.sql.getDataSource());
		link.cut(true);
		FleetReplica replica = this.site.replica(this.broker.url(), link, login("publish.timeout=60s"));
		CompletableFuture<?> published = replica.template().publish("commands", "early");
		assertThat(connections()).as("no probe while the database is away").isZero();
		link.cut(false);
		published.join();
		await().until(() -> this.device.count() == 1);
	}

	@Test
	void nothingIsLostIfUserNamesBecomeClientIdsUnderRunningReplicas(CapturedOutput output) {
		startBroker(false);
		FleetReplica leader = replica().awaitLeading();
		FleetReplica standby = replica().awaitStandby();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		standby.template().publish("commands", "works").join();
		this.broker.stop();
		startBroker(true);
		send(200);
		this.site.awaitReadings(200);
		this.site.awaitRecord("SECOND_CONNECTION", "SAME_CLIENT");
		await().until(() -> standby.problems().isEmpty() && leader.problems().isEmpty());
		send(100);
		this.site.awaitReadings(300);
		assertThat(output).doesNotContain("was lost");
	}

	@Test
	void nothingIsLostIfUserNamesBecomeClientIdsWhileAllReplicasAreStopped() {
		startBroker(false);
		FleetReplica earlier = replica().awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		earlier.close();
		send(200);
		this.broker.stop();
		startBroker(true);
		startTwoAtOnce();
		this.site.awaitRecord("SECOND_CONNECTION", "SAME_CLIENT");
		send(100);
		this.site.awaitReadings(300);
	}

	@Test
	void twoReplicasMayBeTheFirstAtOnce() {
		startBroker(true);
		List<FleetReplica> replicas = startTwoAtOnce();
		await().until(() -> replicas.stream().anyMatch((one) -> one.session.state() == SessionState.ACTIVE));
		this.site.awaitRecord("SECOND_CONNECTION", "SAME_CLIENT");
		send(10);
		this.site.awaitReadings(10);
		assertThat(this.broker.log().lines().filter((line) -> line.contains("already connected")))
			.as("only the leader's probe has met another connection")
			.hasSize(1);
	}

	private List<FleetReplica> startTwoAtOnce() {
		List<FleetReplica> replicas = List.of(replica("auto-startup=false"), replica("auto-startup=false"));
		CompletableFuture.allOf(replicas.get(0).session.start(), replicas.get(1).session.start()).join();
		return replicas;
	}

	@Test
	void aNewSessionHasTheStoredAnswerCheckedAgain() {
		startBroker(true);
		FleetReplica earlier = replica("client-id=meters").awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "SAME_CLIENT");
		earlier.close();
		this.broker.stop();
		startBroker(false);
		replica("client-id=meters").awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		replica("client-id=meters").awaitStandby().template().publish("commands", "works").join();
	}

	@Test
	void outsideThePresetNeitherTheActiveProcessNorItsStandbyLosesAMessage() {
		startBroker(true);
		this.site.resilient(this.broker.url(), login("preset=resilient")).awaitLeading().close();
		send(200);
		String[] keys = login("preset=resilient", "publish.own-connection=true");
		FleetReplica active = duringTraffic(
				CompletableFuture.supplyAsync(() -> this.site.resilient(this.broker.url(), keys)));
		FleetReplica next = duringTraffic(
				CompletableFuture.supplyAsync(() -> this.site.resilient(this.broker.url(), keys)));
		duringTraffic(CompletableFuture.runAsync(active::close).thenRun(next::awaitLeading));
		send(1);
		this.site.awaitReadings(this.sent);
		next.template().publish("commands", "works").join();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aStandbyForANewBrokerLeavesNothingThereThatStopsItsTakeover(boolean imports) {
		MosquittoBroker old = this.site.open(MosquittoBroker.run());
		FleetReplica leader = this.site.replica(old.url()).awaitLeading();
		startBroker(true);
		FleetReplica moved = replica("store.import-from=" + (imports ? "jdbc:fleet/default" : "")).awaitStandby();
		await().until(() -> moved.isReady() == imports);
		old.stop();
		leader.close();
		moved.awaitLeading();
		send(10);
		this.site.awaitReadings(10);
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void onOtherBrokersAProbeLeavesNoSession(String version) {
		this.broker = this.site.open(MosquittoBroker.run());
		FleetReplica leader = this.site.replica(this.broker.url(), "session.protocol=" + version).awaitLeading();
		FleetReplica standby = this.site.replica(this.broker.url().replace("127.0.0.1", "localhost"),
				"session.protocol=" + version);
		standby.template().publish("commands", new byte[1]).join();
		standby.close();
		assertThat(leader.session.snapshot().epoch()).isOne();
		leader.close();
		List<String> probes = this.broker.log()
			.lines()
			.filter((line) -> line.matches(".*New client .* as fleet-.* c0,.*"))
			.map((line) -> line.replaceAll(".* as (\\S+) .*", "$1"))
			.toList();
		assertThat(probes).isNotEmpty().allSatisfy((identifier) -> {
			Mqtt5BlockingClient client = Mqtt5Client.builder()
				.identifier(identifier)
				.serverHost("127.0.0.1")
				.serverPort(this.broker.port())
				.buildBlocking();
			assertThat(client.connectWith().cleanStart(false).send().isSessionPresent()).isFalse();
			client.disconnect();
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { QUOTA_EXCEEDED, NOT_AUTHORIZED })
	void theDurableSessionGetsTheOnlyPlace(int code, CapturedOutput output) {
		ScriptedBroker server = this.site.open(ScriptedBroker.run());
		String[] place = new String[1];
		Responder onePlace = (packet) -> {
			synchronized (place) {
				if (packet.type() == PacketType.DISCONNECT && !"fleet".equals(place[0])) {
					place[0] = null;
				}
				if (packet.type() != PacketType.CONNECT) {
					return Optional.empty();
				}
				place[0] = (place[0] != null) ? place[0] : packet.connect().clientId();
				return place[0].equals(packet.connect().clientId()) ? Optional.empty() : refusal(code);
			}
		};
		server.respondWith(onePlace.or(Responder.standard()).or(Responder.acknowledging()));
		assertReplicasWorkWithOneConnection(server, output);
	}

	@Test
	void aReplicaThatFindsNoLeaderLeadsAlthoughOtherIdentifiersAreRefused(CapturedOutput output) {
		ScriptedBroker server = this.site.open(ScriptedBroker.run());
		Responder oneIdentifier = (
				packet) -> (packet.type() == PacketType.CONNECT && !packet.connect().clientId().equals("fleet"))
						? refusal(0x85) : Optional.empty();
		server.respondWith(oneIdentifier.or(Responder.standard()).or(Responder.acknowledging()));
		assertReplicasWorkWithOneConnection(server, output);
	}

	@Test
	void aBrokerThatEndsTheSessionsConnectionForAnotherIsNotAskedTwice(CapturedOutput output) {
		ScriptedBroker server = this.site.open(ScriptedBroker.run());
		List<String> identifiers = new CopyOnWriteArrayList<>();
		Responder evicting = (packet) -> {
			if (packet.type() != PacketType.CONNECT) {
				return Optional.empty();
			}
			String identifier = packet.connect().clientId();
			boolean resumed = !identifiers.isEmpty() && identifiers.get(identifiers.size() - 1).equals(identifier);
			if (!resumed && identifiers.contains("fleet") && !identifier.equals("fleet")) {
				List<ScriptedConnection> all = server.connections();
				all.get(all.size() - 2).send(Packets.disconnect(SESSION_TAKEN_OVER).build());
			}
			identifiers.add(identifier);
			return resumed ? Optional.of(Packets.connack().sessionPresent().build()) : Optional.empty();
		};
		server.respondWith(evicting.or(Responder.standard()).or(Responder.acknowledging()));
		assertReplicasWorkWithOneConnection(server, output);
		assertThat(identifiers).as("a probe before the lease, and one beside the session")
			.filteredOn((identifier) -> !identifier.equals("fleet"))
			.hasSize(2);
	}

	private static Optional<byte[]> refusal(int code) {
		return Optional.of(Packets.connack().reasonCode(code).build());
	}

	private void assertReplicasWorkWithOneConnection(ScriptedBroker server, CapturedOutput output) {
		FleetReplica leader = this.site.replica(server.url()).awaitLeading();
		FleetReplica standby = this.site.replica(server.url()).awaitStandby();
		await().until(() -> leader.isReady() && standby.isReady() && standby.problems().isEmpty());
		leader.awaitLeading().template().publish("commands", "works").join();
		session(server).send(Packets.publish("readings/1").qos(1, 1).payload("first").build());
		this.site.awaitReadings(1);
		ScriptedConnection old = session(server);
		CompletableFuture<Void> closed = CompletableFuture.runAsync(leader::close);
		standby.awaitLeading();
		old.close();
		closed.join();
		session(server).send(Packets.publish("readings/1").qos(1, 2).payload("second").build());
		this.site.awaitReadings(2);
		assertThat(output).contains(KEY).doesNotContain("another client");
		assertThat(
				server.connections().stream().flatMap((connection) -> connection.packets(PacketType.CONNECT).stream()))
			.map(ReceivedPacket::connect)
			.filteredOn((connect) -> !connect.clientId().equals("fleet"))
			.noneMatch(ReceivedPacket.Connect::cleanStart);
	}

	private static ScriptedConnection session(ScriptedBroker server) {
		return server.connections()
			.stream()
			.filter((connection) -> !connection.packets(PacketType.SUBSCRIBE).isEmpty())
			.reduce((earlier, later) -> later)
			.orElseThrow();
	}

	@Test
	void aWrongPasswordOrAddressBesideAWorkingLeaderIsNotReady() {
		startBroker(false);
		FleetReplica leader = replica("cluster-id=one").awaitLeading();
		FleetReplica password = this.site.replica(this.broker.url(), "cluster-id=one", "username=fleet",
				"password=wrong");
		ScriptedBroker silent = this.site.open(ScriptedBroker.silent());
		FleetReplica address = this.site.replica(silent.url(),
				login("cluster-id=one", "session.connect-timeout=500ms"));
		password.awaitUnready();
		address.awaitUnready();
		FleetReplica working = replica("cluster-id=one").awaitStandby();
		leader.close();
		working.awaitLeading();
		assertThat(password.isReady() || address.isReady()).isFalse();
	}

}
