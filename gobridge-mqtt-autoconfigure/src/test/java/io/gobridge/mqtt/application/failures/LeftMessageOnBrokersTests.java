package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import io.gobridge.mqtt.broker.ArtemisBroker;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A message that no attempt will ever handle, and that its route leaves to the broker:
 * what it costs the messages on other topics behind it.
 */
@Timeout(300)
@Tag("slow")
class LeftMessageOnBrokersTests {

	/** When a route that leaves a message again gets another connection. */
	private static final Duration RECOVERY_SPACING = Duration.ofSeconds(30);

	@Nested
	@EnabledIfMosquitto
	class OnMosquitto extends Scenarios {

		private final MosquittoBroker broker = MosquittoBroker.run();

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
	class OnHiveMq extends Scenarios {

		private final HiveMqBroker broker = HiveMqBroker.builder().inMemory().start();

		@Override
		int port() {
			return this.broker.port();
		}

		@Override
		boolean sendsOn() {
			return false;
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@Nested
	class OnArtemis extends Scenarios {

		private final ArtemisBroker broker = ArtemisBroker.run();

		@Override
		int port() {
			return this.broker.port();
		}

		@Override
		boolean acknowledgesOnce() {
			return false;
		}

		@AfterAll
		void stop() {
			this.broker.close();
		}

	}

	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	abstract static class Scenarios {

		private static final int GOOD = 100;

		@TempDir
		Path folder;

		abstract int port();

		/**
		 * Whether the broker sends new messages while one that it has sent is not
		 * acknowledged.
		 */
		boolean sendsOn() {
			return true;
		}

		/**
		 * Whether what is acknowledged right before DISCONNECT does not come again.
		 */
		boolean acknowledgesOnce() {
			return true;
		}

		@ParameterizedTest
		@ValueSource(strings = { "queued", "live" })
		void theOthersAreRunOnceAndAcknowledgedWithoutWaitingForTheNextRecovery(String when) {
			List<String> poisoned = new CopyOnWriteArrayList<>();
			List<String> handled = new CopyOnWriteArrayList<>();
			List<String> good = new ArrayList<>();
			AtomicLong begin = new AtomicLong();
			MqttRouteDefinition same = MqttRouteDefinition.builder("same")
				.topic(when + "/same/#")
				.onFailure(OnFailure.REDELIVER)
				.handler((delivery) -> {
					if (delivery.topic().endsWith("/poison")) {
						begin.compareAndSet(0, System.nanoTime());
						poisoned.add(text(delivery));
						throw new IllegalStateException("never");
					}
					handled.add(text(delivery));
				})
				.build();
			MqttRouteDefinition other = TestEngine.route(when + "/other/#", (delivery) -> handled.add(text(delivery)));
			try (PacketTap tap = PacketTap.to(port()); TestClient peer = TestClient.connect(port())) {
				TestEngine.Version version = TestEngine.version(tap.url(), when, this.folder.resolve(when))
					.maxRedeliveries(sendsOn() ? 3 : 1)
					.routes(same, other);
				TestEngine engine = version.build().active();
				if (when.equals("queued")) {
					engine.close();
				}
				List<CompletableFuture<?>> published = new ArrayList<>();
				published.add(publish(peer, when + "/same/poison", "poison"));
				for (int i = 0; i < GOOD; i++) {
					good.add("good-" + i);
					published.add(publish(peer, when + ((i % 2 == 0) ? "/same/" : "/other/") + i % 10, "good-" + i));
				}
				published.forEach(CompletableFuture::join);
				if (when.equals("queued")) {
					engine = version.build().started();
				}
				try (TestEngine running = engine) {
					await().atMost(Duration.ofSeconds(60))
						.pollInterval(Duration.ofMillis(5))
						.until(() -> tap.acknowledged().containsAll(good));
					Duration took = Duration.ofNanos(System.nanoTime() - begin.get());
					await().until(() -> poisoned.size() == 2);
					await().until(() -> running.engine().router().snapshot().unsettled() == (sendsOn() ? 1 : 0));
					System.out.printf("poison: port %d, %s: %d others are acknowledged %d ms after its first failure%n",
							port(), when, GOOD, took.toMillis());
					// It takes a fraction of a second where the machine has nothing else
					// to
					// do.
					assertThat(took).isLessThan(RECOVERY_SPACING.dividedBy(3));
					assertThat(tap.acknowledgements()).filteredOn(good::contains)
						.as("each run is acknowledged")
						.containsExactlyInAnyOrderElementsOf(handled);
					if (acknowledgesOnce()) {
						assertThat(handled).containsExactlyInAnyOrderElementsOf(good);
					}
					assertThat(tap.acknowledged().contains("poison")).isNotEqualTo(sendsOn());
				}
			}
		}

		private static CompletableFuture<?> publish(TestClient peer, String topic, String payload) {
			return peer.publishAsync(topic, 1, payload.getBytes(StandardCharsets.UTF_8), (options) -> {
			});
		}

		private static String text(MqttDelivery delivery) {
			return new String(delivery.payload(), StandardCharsets.UTF_8);
		}

	}

}
