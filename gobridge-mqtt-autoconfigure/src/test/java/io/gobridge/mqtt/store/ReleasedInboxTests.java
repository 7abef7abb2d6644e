package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.context.ApplicationContext;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

/**
 * Tests that an application works off the inbox that an earlier release left. That inbox
 * has records of every kind, each with a different outcome, so a misread kind fails the
 * test.
 */
class ReleasedInboxTests {

	@ParameterizedTest
	@MethodSource("releases")
	void everyKindOfRecordKeepsItsMeaning(String release, @TempDir Path store) throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data", release, "inbox"),
				store.resolve("inbox"));
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			TestApplication.runner()
				.withBean(Routes.class)
				.withPropertyValues("spring.application.name=billing", "gobridge.mqtt.url=" + broker.url(),
						"gobridge.mqtt.store.path=" + store, "gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.router.unmatched-grace=300ms")
				.run((context) -> {
					assertHandled(context.getBean(Routes.class));
					assertDeadLetters(context);
				});
		}
		assertThat(store.resolve("inbox/default")).as("nothing is left").isDirectoryNotContaining("glob:**.inbox*");
	}

	static Stream<String> releases() {
		return Releases.since("21927824");
	}

	private static void assertHandled(Routes routes) {
		await().untilAsserted(() -> assertThat(routes.topics).isEqualTo(
				Map.of("plant", List.of("plant/ä/😀", "plant/both", "plant/last"), "audit", List.of("plant/both"),
						"renamed", List.of("old/a"), "late", List.of("late/covered", "late/unmatched"))));
		MqttDelivery first = routes.first;
		assertThat(new Object[] { first.payload(), first.qos(), first.retained(), first.contentType(),
				first.responseTopic(), first.correlationData(), first.messageExpiry(), first.userProperties(),
				first.subscriptionIdentifiers(), first.receivedAt() })
			.containsExactly(new byte[] { 0, -1, 39, 92 }, 2, true, "application/json", "replies/x",
					new byte[] { 9, 0, 8 }, Duration.ofSeconds(4_294_967_295L),
					UserProperties.empty().and("b", "1").and("a", "ä€😀").and("b", ""), List.of(1, 268_435_455),
					ReleasedData.TIME);
	}

	private static void assertDeadLetters(ApplicationContext context) {
		MqttDeadLetters deadLetters = context.getBean(MqttDeadLetters.class);
		await().untilAsserted(() -> assertThat(deadLetters.list(DeadLetterFilter.ALL, null, 100))
			.extracting(DeadLetterMetadata::topic, DeadLetterMetadata::code, DeadLetterMetadata::removedFilter)
			.containsExactlyInAnyOrder(tuple("late/given-up", DeadLetterCode.SUBSCRIPTION_REMOVED, "late/+"),
					tuple("gone/covered", DeadLetterCode.SUBSCRIPTION_REMOVED, "gone/#"),
					tuple("plant/ä/😀", DeadLetterCode.OVER_LIMIT, "plant/+/+")));
		DeadLetter cut = deadLetters.find("cut").orElseThrow();
		assertThat(cut.metadata().payloadSize()).isEqualTo(400_000);
		assertThat(cut.delivery().payload()).containsExactly(0, -1, 39, 92);
	}

	static class Routes {

		private final Map<String, List<String>> topics = new ConcurrentHashMap<>();

		private volatile MqttDelivery first;

		@MqttRoute(id = "plant", topic = "plant/#")
		void plant(MqttDelivery delivery) {
			if (this.first == null) {
				this.first = delivery;
			}
			record("plant", delivery);
		}

		@MqttRoute(id = "audit", topic = "plant/#")
		void audit(MqttDelivery delivery) {
			record("audit", delivery);
		}

		@MqttRoute(id = "renamed", topic = "old/#")
		void renamed(MqttDelivery delivery) {
			record("renamed", delivery);
		}

		/**
		 * The inbox records that this route ran beside the former route {@code old} and
		 * got the same messages, so it must not inherit that route's backlog.
		 */
		@MqttRoute(id = "peer", topic = "old/#")
		void peer(MqttDelivery delivery) {
			record("peer", delivery);
		}

		@MqttRoute(id = "late", topic = "late/#")
		void late(MqttDelivery delivery) {
			record("late", delivery);
		}

		private void record(String route, MqttDelivery delivery) {
			this.topics.computeIfAbsent(route, (absent) -> new CopyOnWriteArrayList<>()).add(delivery.topic());
		}

	}

}
