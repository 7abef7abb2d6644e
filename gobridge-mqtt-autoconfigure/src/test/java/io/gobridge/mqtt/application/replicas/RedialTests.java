package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests when and where both presets dial on a bad network. Two TCP proxies in front of
 * one default Mosquitto play the nodes of a cluster.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RedialTests {

	/**
	 * If delays grow beyond five seconds, the second one already takes a minute or more.
	 */
	private static final String STEEP_GROWTH = "reconnect.multiplier=120";

	@AutoClose
	private FleetReadings site;

	private TcpTap first;

	private TcpTap second;

	private TestClient device;

	@BeforeEach
	void startBroker(@TempDir Path directory) {
		this.site = new FleetReadings(DatabaseKind.H2.create(), directory);
		MosquittoBroker broker = this.site.open(MosquittoBroker.run());
		this.first = this.site.open(TcpTap.to(broker.port()));
		this.second = this.site.open(TcpTap.to(broker.port()));
		this.device = this.site.open(TestClient.connect(broker.port()));
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void reconnectDelaysStayShortWhileABacklogCrossesALinkThatIsCut(String preset, CapturedOutput output) {
		FleetReplica replica = start(preset, this.first.url(), STEEP_GROWTH).awaitLeading();
		this.first.hold(Direction.TO_CLIENT);
		// All of the backlog is in flight, so it is marked as redelivered after a cut.
		for (int i = 0; i < 900; i++) {
			this.device.publish("readings/" + "x".repeat(1000), 1, Integer.toString(i));
		}
		this.first.narrow(Direction.TO_CLIENT, 30_000);
		this.first.release(Direction.TO_CLIENT);
		for (int cut = 0; cut < 3; cut++) {
			int handled = replica.readings.calls.get();
			await().until(() -> replica.readings.calls.get() > handled + 30);
			long epoch = replica.session.snapshot().epoch();
			this.first.cutAll();
			await().until(() -> replica.session.snapshot().epoch() > epoch);
		}
		assertThat(output).contains("The network may be cutting it", "may be in use by another client");
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void reconnectDelaysStayShortOnACutConnectionThatOnlyPublishes(String preset) {
		if (preset.equals("replicated")) {
			// The publisher is then a standby, which has only its second connection.
			start(preset, this.second.url()).awaitLeading();
		}
		FleetReplica publisher = start(preset, this.first.url(), STEEP_GROWTH);
		awaitPublish(publisher);
		for (int cut = 0; cut < 2; cut++) {
			int connections = this.first.connectionCount();
			this.first.cutAll();
			await().until(() -> this.first.connectionCount() > connections);
			awaitPublish(publisher);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aFailoverDoesNotDialTheFrozenAddressAgain(String preset) {
		// The default keep alive would need 45 s to notice the silence.
		FleetReplica replica = start(preset, bothAddresses(), "session.keep-alive=3s").awaitLeading();
		awaitPublish(replica);
		int connections = this.first.connectionCount();
		long epoch = replica.session.snapshot().epoch();
		this.first.stall();
		await().failFast(() -> this.first.connectionCount() > connections)
			.until(() -> replica.session.snapshot().epoch() > epoch);
		awaitPublish(replica);
		assertThat(replica.session.snapshot().broker()).isEqualTo(this.second.url());
		assertThat(this.first.connectionCount()).isEqualTo(connections);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aTakeoverDoesNotDialTheFrozenAddressThatTheStandbyHasLeft(boolean startsDuringFreeze) {
		String[] keys = { "session.keep-alive=3s", "session.connect-timeout=5s" };
		FleetReplica leader = start("replicated", this.second.url()).awaitLeading();
		if (startsDuringFreeze) {
			this.first.stall();
		}
		FleetReplica standby = start("replicated", bothAddresses(), keys);
		awaitPublish(standby);
		this.first.stall();
		awaitPublish(standby);
		int connections = this.first.connectionCount();
		leader.close();
		standby.awaitLeading();
		assertThat(this.first.connectionCount()).isPositive().isEqualTo(connections);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void bothConnectionsOfAFirstStartUseTheFirstAddress(String preset) {
		awaitPublish(start(preset, bothAddresses(), "publish.own-connection=true").awaitLeading());
		assertThat(this.second.connectionCount()).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void theLogNamesQuorumQueuesWhenANodeRefusesTheSessionAsRabbitMqDoes(String preset, CapturedOutput output) {
		ScriptedBroker node = this.site.open(ScriptedBroker.run());
		node.respondWith(
				Responder.connack(Packets.connack().reasonCode(ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR).build()));
		start(preset, this.first.url() + "," + node.url()).awaitLeading();
		this.first.refuse();
		this.first.cutAll();
		await().untilAsserted(() -> assertThat(output).contains("0x83"));
		assertThat(output).contains("mqtt.durable_queue_type = quorum");
	}

	private FleetReplica start(String preset, String url, String... keys) {
		return this.site.replica(url, Stream.concat(Stream.of("preset=" + preset, "cluster-id=plant"), Stream.of(keys))
			.toArray(String[]::new));
	}

	private String bothAddresses() {
		return this.first.url() + "," + this.second.url();
	}

	private static void awaitPublish(FleetReplica replica) {
		await().ignoreExceptions().untilAsserted(() -> replica.template().publish("commands/1", "on").join());
	}

}
