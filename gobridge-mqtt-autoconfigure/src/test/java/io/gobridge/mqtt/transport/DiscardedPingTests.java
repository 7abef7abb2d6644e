package io.gobridge.mqtt.transport;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.BrokerConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.transport.RecordingListener.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a connection on which a default Mosquitto has discarded a PINGRESP. */
@EnabledIfMosquitto
@Tag("slow")
class DiscardedPingTests {

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TcpTap link = TcpTap.unrecorded(this.broker.port());

	private final TestClient device = TestClient.connect(this.broker.port());

	private final WireFixture wire = new WireFixture();

	private final CompletableFuture<Void> reading = new CompletableFuture<>();

	private volatile boolean caughtUp;

	private BrokerConnection connection;

	private CompletableFuture<Void> discarded;

	@BeforeEach
	void pingBehindABacklogAndCatchUp() throws Exception {
		// Without keep alive, which sends no PINGREQ on a busy connection either.
		this.connection = this.wire.connected(Requests.to(this.link.url()).keepAlive(0).build(), new HeldReader());
		WireFixture.subscribe(this.connection, "in/#", 0);
		this.device.subscribe("out", 0);
		for (int i = 0; i < 3000; i++) {
			this.device.publish("in/backlog", 1, new byte[10_000]);
		}
		this.discarded = this.connection.ping();
		this.connection.publish(Requests.message("out", new byte[1], 0), 0, false);
		await().atMost(PATIENCE).until(() -> !this.device.messages().isEmpty());
		this.reading.complete(null);
		await().atMost(PATIENCE).until(() -> {
			this.device.publish("in/end", 1, "");
			return this.caughtUp;
		});
	}

	@AfterEach
	void close() {
		try (this.broker; this.link; this.device; this.wire) {
			this.reading.complete(null);
		}
	}

	@Test
	void thePingWhoseAnswerWasDiscardedCompletes() {
		assertThat(this.discarded).succeedsWithin(PATIENCE);
		assertThat(this.connection.isOver()).isFalse();
	}

	@Test
	void pingsAfterADiscardedAnswerComplete() {
		for (int i = 0; i < 3; i++) {
			assertThat(this.connection.ping()).succeedsWithin(PATIENCE);
		}
		assertThat(this.connection.isOver()).isFalse();
	}

	@Test
	void anUploadAfterADiscardedAnswerStillCountsAsProgress() {
		long before = this.connection.lastWriteAheadOfPing();
		this.link.hold(TcpTap.Direction.TO_BROKER);
		this.connection.publish(Requests.message("upload", new byte[30_000_000], 0), 0, false);
		this.connection.ping();
		this.link.release(TcpTap.Direction.TO_BROKER);
		await().atMost(PATIENCE).until(() -> this.connection.lastWriteAheadOfPing() != before);
	}

	private final class HeldReader extends RecordingListener {

		@Override
		public void publish(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
			DiscardedPingTests.this.reading.join();
			DiscardedPingTests.this.caughtUp = delivery.topic().equals("in/end");
		}

	}

}
