package io.gobridge.mqtt.application.subscriptions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.ArtemisBroker;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketTap;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An application that comes back in another version, or with routes that it registers
 * late, at the brokers as they are. {@code -Dbrokers.full=true} gives each restart the
 * default grace window and the late route its three seconds, ten times.
 */
@Timeout(900)
class UpgradeOnBrokersTests {

	private static final Duration PATIENCE = Duration.ofSeconds(90);

	private static final boolean FULL = Boolean.getBoolean("brokers.full");

	/** No machine is so busy that a late route comes behind it. */
	private static final Duration DEFAULT_GRACE = Duration.ofSeconds(30);

	/** Within it a busy machine has written its dead letters. */
	private static final Duration GRACE = FULL ? DEFAULT_GRACE : Duration.ofSeconds(4);

	@Nested
	@EnabledIfMosquitto
	class OnMosquitto extends Scenarios {

		private final MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 0").start();

		@Override
		int port() {
			return this.broker.port();
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@Nested
	@Tag("slow")
	@EnabledIfMosquitto
	class OnMosquittoWithMqtt311 extends OnMosquitto {

		@Override
		SessionProtocol protocol() {
			return SessionProtocol.MQTT_3_1_1;
		}

		/** MQTT 3.1.1 has no shared subscriptions. */
		@Override
		void whatIsAcknowledgedOfARemovedSharedFilterBecomesDeadLetters() {
		}

	}

	@Nested
	@Tag("slow")
	class OnHiveMq extends Scenarios {

		private final HiveMqBroker broker = HiveMqBroker.builder().inMemory().maxQueueSize(100_000).start();

		@Override
		int port() {
			return this.broker.port();
		}

		/** It may throw them away with the last member of the group. */
		@Override
		boolean keepsWhatWaitsForAGroup() {
			return false;
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@Nested
	@Tag("slow")
	class OnArtemis extends Scenarios {

		private final ArtemisBroker broker = ArtemisBroker.run();

		@Override
		int port() {
			return this.broker.port();
		}

		@Override
		boolean keepsWhatWaitsForAGroup() {
			return false;
		}

		@Override
		boolean keepsWhatWaits() {
			return false;
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Scenarios {

		/**
		 * More than the Receive Maximum, so that the rest comes only when something is
		 * acknowledged.
		 */
		private static final int REMOVED = 300;

		private static final int WANTED = 60;

		@TempDir
		Path folder;

		abstract int port();

		SessionProtocol protocol() {
			return SessionProtocol.MQTT_5;
		}

		boolean keepsWhatWaitsForAGroup() {
			return true;
		}

		/** Whether what waits for a filter outlives its UNSUBSCRIBE. */
		boolean keepsWhatWaits() {
			return true;
		}

		@Test
		@Tag("slow")
		void whatWaitsForARemovedFilterBecomesDeadLetters() {
			assertThat(removed("plain", null)).hasSize(REMOVED);
		}

		@Test
		@Tag("slow")
		void whatIsAcknowledgedOfARemovedSharedFilterBecomesDeadLetters() {
			Set<String> letters = removed("shared", "g");
			if (keepsWhatWaitsForAGroup()) {
				assertThat(letters).hasSize(REMOVED);
			}
		}

		/**
		 * A version with two routes goes, messages for both come, and a version with one
		 * route comes.
		 * @return the payloads of the dead letters
		 */
		private Set<String> removed(String client, @Nullable String group) {
			List<String> handled = new CopyOnWriteArrayList<>();
			String filter = client + "-removed";
			MqttRouteDefinition wanted = TestEngine.route(client + "-wanted/#",
					(delivery) -> handled.add(text(delivery.payload())));
			MqttRouteDefinition removed = MqttRouteDefinition.builder("removed")
				.topic(filter + "/#")
				.group(group)
				.handler((delivery) -> {
				})
				.build();
			try (PacketTap tap = PacketTap.to(port()); TestClient publisher = TestClient.connect(port())) {
				TestEngine.Version version = version(tap, client).grace(GRACE);
				version.routes(wanted, removed).build().active().close();
				for (int i = 0; i < REMOVED; i++) {
					publisher.publish(filter + "/" + i % 7, 1, "removed-" + i);
					if (i % (REMOVED / WANTED) == 0) {
						publisher.publish(client + "-wanted/1", 1, "wanted-" + i);
					}
				}
				try (TestEngine next = version.routes(wanted).build().started()) {
					next.awaitLedger(client + "-wanted/#");
					await().atMost(PATIENCE).until(() -> handled.size() >= WANTED);
					await().atMost(PATIENCE).until(() -> next.engine().router().snapshot().unsettled() == 0);
					publisher.publish(filter + "/1", 1, "nobody");
					publisher.publish(client + "-wanted/1", 1, "marker");
					await().atMost(PATIENCE).until(() -> handled.contains("marker"));
					assertThat(next.engine().router().statistics().count(Event.UNMATCHED_DROPPED)).isZero();
				}
				assertThat(Set.copyOf(handled)).hasSize(WANTED + 1);
				assertThat(handled).doesNotHaveDuplicates();
				assertThat(tap.delivered()).doesNotContain("nobody");
				List<String> letters = deadLetters(client);
				assertThat(letters).containsExactlyInAnyOrderElementsOf(
						tap.acknowledged().stream().filter((payload) -> payload.startsWith("removed-")).toList());
				return Set.copyOf(letters);
			}
		}

		/**
		 * What the broker has of a removed filter comes last, when windows enough have
		 * passed in which nothing of it came. Without a dead-letter store somebody has to
		 * decide.
		 */
		@Test
		void whatComesBehindALongBacklogIsNotDropped() {
			MqttRouteDefinition wanted = TestEngine.route("backlog-wanted/#",
					(delivery) -> LockSupport.parkNanos(Duration.ofMillis(10).toNanos()));
			MqttRouteDefinition removed = TestEngine.route("backlog-removed/#", (delivery) -> {
			});
			try (PacketTap tap = PacketTap.to(port()); TestClient publisher = TestClient.connect(port())) {
				TestEngine.Version version = version(tap, "backlog").grace(Duration.ofMillis(200)).withoutDeadLetters();
				version.routes(wanted, removed).build().active().close();
				IntStream.range(0, 600).forEach((i) -> publisher.publish("backlog-wanted/1", 1, "wanted"));
				publisher.publish("backlog-removed/1", 1, "removed");
				try (TestEngine next = version.routes(wanted).build().started()) {
					if (keepsWhatWaits()) {
						next.await(SessionState.MIGRATION_REQUIRED);
					}
					else {
						next.awaitLedger("backlog-wanted/#");
					}
					assertThat(next.engine().router().statistics().count(Event.UNMATCHED_DROPPED)).isZero();
				}
			}
		}

		private TestEngine.Version version(PacketTap tap, String client) {
			return TestEngine.version(tap.url(), client, this.folder.resolve(client)).protocol(protocol());
		}

		private static String text(byte[] payload) {
			return new String(payload, StandardCharsets.UTF_8);
		}

		private List<String> deadLetters(String client) {
			try (EmbeddedStore files = new EmbeddedStore(this.folder.resolve(client))) {
				EmbeddedDeadLetterStore store = new EmbeddedDeadLetterStore(files, 10_000, "gobridge.mqtt.");
				return store.list(null, 10_000)
					.stream()
					.map((metadata) -> text(store.find(metadata.id()).orElseThrow().delivery().payload()))
					.toList();
			}
		}

		@Test
		void aRouteThatIsRegisteredLateAtEveryStartLosesNothing() {
			int restarts = FULL ? 10 : 3;
			Duration delay = FULL ? Duration.ofSeconds(3) : Duration.ofMillis(200);
			List<String> handled = new CopyOnWriteArrayList<>();
			List<String> published = new CopyOnWriteArrayList<>();
			MqttRouteDefinition early = TestEngine.route("early/#", (delivery) -> {
			});
			MqttRouteDefinition late = TestEngine.route("late/#", (delivery) -> handled.add(text(delivery.payload())));
			ScheduledExecutorService publishing = Executors.newSingleThreadScheduledExecutor();
			try (PacketTap tap = PacketTap.to(port()); TestClient publisher = TestClient.connect(port())) {
				TestEngine.Version version = version(tap, "late").grace(DEFAULT_GRACE).routes(early);
				try (TestEngine first = version.build().active()) {
					first.register(late);
				}
				Runnable publish = () -> {
					String payload = "late-" + published.size();
					publisher.publish("late/1", 1, payload);
					published.add(payload);
				};
				for (int restart = 0; restart < restarts; restart++) {
					IntStream.range(0, 50).forEach((i) -> publish.run());
					try (TestEngine next = version.build()) {
						ScheduledFuture<?> live = publishing.scheduleAtFixedRate(publish, 0, 10, TimeUnit.MILLISECONDS);
						next.active();
						await().atMost(PATIENCE).until(() -> next.engine().router().snapshot().pending() > 0);
						assertThat(CompletableFuture.runAsync(() -> next.register(late),
								CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)))
							.succeedsWithin(PATIENCE);
						int then = published.size();
						await().atMost(PATIENCE).until(() -> live.isDone() || published.size() > then + 20);
						assertThat(live.isDone()).as("publishing has failed").isFalse();
						live.cancel(false);
						assertThat(publishing.submit(() -> {
						})).as("behind the last message").succeedsWithin(PATIENCE);
						await().atMost(PATIENCE).until(() -> handled.size() >= published.size());
						await().atMost(PATIENCE).until(() -> next.engine().router().snapshot().unsettled() == 0);
					}
				}
				assertThat(handled).containsExactlyInAnyOrderElementsOf(published)
					.hasSizeGreaterThanOrEqualTo(70 * restarts);
				// Artemis and Mosquitto can send a live message ahead of a backlog.
				assertThat(handled).as("order of arrival").isEqualTo(arrivals(tap));
				assertThat(deadLetters("late")).isEmpty();
				assertThat(tap.passed()
					.stream()
					.flatMap(List::stream)
					.filter((passed) -> passed.packet().type() == PacketType.UNSUBSCRIBE)).isEmpty();
				System.out.printf("late: port %d, %d restarts: %d published and handled%n", port(), restarts,
						published.size());
			}
			finally {
				publishing.shutdownNow();
			}
		}

		/** Artemis can send a PUBLISH before the CONNACK, which ends that attempt. */
		private static List<String> arrivals(PacketTap tap) {
			return tap.passed()
				.stream()
				.map((connection) -> connection.stream()
					.filter((passed) -> passed.direction() == TcpTap.Direction.TO_CLIENT)
					.map(PacketTap.Passed::packet)
					.toList())
				.filter((packets) -> !packets.isEmpty() && packets.get(0).type() == PacketType.CONNACK)
				.flatMap(List::stream)
				.filter((packet) -> packet.type() == PacketType.PUBLISH)
				.map((packet) -> text(packet.publish().payload()))
				.distinct()
				.toList();
		}

	}

	@Test
	@EnabledIfMosquitto
	@Tag("slow")
	void convergesWithinPacketsOf256Bytes(@TempDir Path folder) {
		int many = 1000;
		try (MosquittoBroker broker = MosquittoBroker.builder().config("max_packet_size 256").start();
				PacketTap tap = PacketTap.to(broker.port())) {
			List<MqttRouteDefinition> first = new ArrayList<>();
			List<MqttRouteDefinition> second = new ArrayList<>();
			for (int i = 0; i < 60; i++) {
				MqttRouteDefinition route = longRoute("declared/" + i);
				((i < 40) ? first : second).add(route);
				if (i >= 20 && i < 40) {
					second.add(route);
				}
			}
			TestEngine.Version version = TestEngine.version(tap.url(), "upgraded", folder);
			version.routes(first.toArray(MqttRouteDefinition[]::new)).build().active().close();
			try (TestEngine next = version.routes(second.toArray(MqttRouteDefinition[]::new)).build().started()) {
				String[] filters = second.stream().map(MqttRouteDefinition::id).sorted().toArray(String[]::new);
				next.awaitLedger(filters);
				List<CompletableFuture<Void>> changes = new ArrayList<>();
				List<String> ids = new ArrayList<>();
				for (int i = 0; i < many; i++) {
					MqttRouteDefinition route = longRoute("run-time/" + i);
					ids.add(route.id());
					changes.add(next.registry().register(route).thenAccept((done) -> {
					}));
				}
				assertThat(CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new))).succeedsWithin(PATIENCE);
				changes.clear();
				ids.forEach((id) -> changes.add(next.registry().unregister(id).thenAccept((done) -> {
				})));
				assertThat(CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new))).succeedsWithin(PATIENCE);
				next.awaitLedger(filters);
				assertThat(next.session().snapshot().connAck()).isNotNull()
					.satisfies((ack) -> assertThat(ack.maximumPacketSize()).isEqualTo(256));
			}
			// The broker ends a connection over a larger one, with 0x95.
			assertThat(broker.log()).doesNotContain("oversize");
			assertThat(tap.passed()).allSatisfy((connection) -> assertThat(connection)
				.allSatisfy((passed) -> assertThat(passed.packet().body().length).isLessThanOrEqualTo(256 - 2)));
		}
	}

	private static MqttRouteDefinition longRoute(String name) {
		return TestEngine.route("a/filter/that/is/about/as/long/as/a/filter/of/a/plant/may/be/" + name + "/+/value",
				(delivery) -> {
				});
	}

}
