package io.gobridge.mqtt.application.sessions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A durable session keeps its version of MQTT, whatever becomes of process, configuration
 * and broker.
 */
@Timeout(120)
class KeptProtocolTests {

	private static final byte[] UNACCEPTABLE_VERSION = { 0x20, 2, 0, 1 };

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@TempDir
	private Path folder;

	private TestEngine.Version version(String url, SessionProtocol protocol) {
		return TestEngine.version(url, "kept", this.folder)
			.protocol(protocol)
			.routes(TestEngine.route("t",
					(delivery) -> this.handled.add(new String(delivery.payload(), StandardCharsets.UTF_8))));
	}

	@Test
	@EnabledIfMosquitto
	void aBrokerThatLearnsMqtt5AndAConfigurationThatAsksForItChangeNothing() {
		try (MosquittoBroker broker = MosquittoBroker.run(); TestClient peer = TestClient.connect(broker.port())) {
			version(broker.url(), SessionProtocol.MQTT_3_1_1).build().active().close();
			List<String> sent = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
			sent.forEach((text) -> peer.publish("t", 1, text));
			try (TestEngine contradicting = version(broker.url(), SessionProtocol.MQTT_5).build().started()) {
				contradicting.await(SessionState.MIGRATION_REQUIRED);
			}
			assertThat(this.handled).isEmpty();
			try (TestEngine found = version(broker.url(), SessionProtocol.AUTO).build().active()) {
				assertThat(protocol(found)).isEqualTo(ProtocolVersion.MQTT_3_1_1);
				await().until(() -> this.handled.size() >= sent.size());
				assertThat(this.handled).containsExactlyElementsOf(sent);
			}
			try (TestEngine fresh = version(broker.url(), SessionProtocol.MQTT_5).cleanStart().build().active()) {
				assertThat(protocol(fresh)).isEqualTo(ProtocolVersion.MQTT_5);
			}
			try (TestEngine next = version(broker.url(), SessionProtocol.MQTT_5).build().active()) {
				assertThat(next.ledger()).containsExactly("t");
			}
		}
	}

	@Test
	@SuppressWarnings("try")
	void aProcessThatEndsBeforeItHasSubscribedDecidesNothing() {
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			Unfinished ledger = new Unfinished();
			try (TestEngine killed = version(broker.url(), SessionProtocol.AUTO).decorated(ledger::before, (s) -> s)
				.build()
				.started()) {
				refuse(broker);
				ScriptedConnection older = broker.accept();
				assertThat(older.handshake().version()).isEqualTo(4);
				ledger.reached.orTimeout(20, TimeUnit.SECONDS).join();
				assertThat(older.packets()).hasSize(1);
				older.close();
			}
			try (TestEngine next = version(broker.url(), SessionProtocol.AUTO).build().started()) {
				ScriptedConnection upgraded = broker.accept();
				assertThat(upgraded.handshake(Packets.connack().sessionPresent()).version()).isEqualTo(5);
				upgraded.autoRespond();
				next.awaitLedger("t");
				upgraded.close();
				refuse(broker);
				awaitRefusal(next);
			}
			try (TestEngine last = version(broker.url(), SessionProtocol.AUTO).build().started()) {
				refuse(broker);
				awaitRefusal(last);
			}
		}
	}

	private static void refuse(ScriptedBroker broker) {
		ScriptedConnection refused = broker.accept();
		assertThat(refused.expectConnect().version()).isEqualTo(5);
		refused.sendAsItIs(UNACCEPTABLE_VERSION);
		refused.close();
	}

	private static void awaitRefusal(TestEngine decided) {
		await().untilAsserted(() -> assertThat(decided.session().snapshot().lastError())
			.contains("does not speak MQTT 5 any more, and the session does not change its protocol"));
	}

	private static ProtocolVersion protocol(TestEngine installation) {
		return Objects.requireNonNull(installation.session().snapshot().connAck()).protocol();
	}

	/**
	 * A ledger that records what the session speaks, and never gets to its filters.
	 */
	private static final class Unfinished {

		private final CompletableFuture<Void> reached = new CompletableFuture<>();

		SubscriptionLedger before(SubscriptionLedger ledger) {
			return new SubscriptionLedger() {

				@Override
				public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
					return ledger.read(identity);
				}

				@Override
				public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
					Unfinished.this.reached.complete(null);
					return new CompletableFuture<>();
				}

				@Override
				public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
					return ledger.forget(identity, filters);
				}

				@Override
				public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
					return ledger.seen(identity, seen);
				}

				@Override
				public CompletableFuture<Void> speaks(LedgerIdentity identity, int protocolLevel) {
					return ledger.speaks(identity, protocolLevel);
				}

			};
		}

	}

}
