package io.gobridge.mqtt.application.routes;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteContext;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests {@code MqttRouteRegistry.replace} on a real broker, with and without an inbox.
 */
@Tag("slow")
@Tag("promise")
@Timeout(180)
@EnabledIfMosquitto
@ParameterizedClass
@ValueSource(strings = { "resilient", "none" })
class RouteEditTests extends PanelFixture {

	private static final int PANELS = 8;

	private static final int EDITS = 40;

	private final Set<String> failed = ConcurrentHashMap.newKeySet();

	private final String preset;

	RouteEditTests(String preset) {
		this.preset = preset;
	}

	@Test
	void editsDuringBurstsAndRetriesLoseDoubleAndReorderNothing() {
		Random random = new Random(75);
		application(this.preset, "route.retry.initial-interval=5ms").run((context) -> {
			routes(context).register(randomVersion(random)).join();
			try (Fleet fleet = Fleet.connect(this.broker.port(), PANELS)) {
				for (int edit = 0; edit < EDITS; edit++) {
					int first = edit * 4;
					CompletableFuture<Void> burst = fleet.burst(4, (panel,
							number) -> new Fleet.Message("panel/" + panel + "/power", 1, false, "" + (first + number)));
					routes(context).replace(randomVersion(random));
					routes(context).replace(randomVersion(random)).join();
					burst.join();
					await().pollInterval(Duration.ofMillis(2))
						.until(() -> routes(context).routes().get(0).handled() >= first * PANELS);
				}
			}
			List<String> sent = IntStream.range(0, EDITS * 4).mapToObj(Integer::toString).toList();
			IntStream.range(0, PANELS)
				.forEach((panel) -> assertThat(handledUntilNow("" + panel, "panel/" + panel + "/power"))
					.isEqualTo(sent));
			assertThat(this.failed).isNotEmpty();
		});
	}

	private MqttRouteDefinition randomVersion(Random random) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("panels")
			.topic(random.nextBoolean() ? "panel/{id}/power" : "panel/{id}/#")
			.concurrency(1 + random.nextInt(4));
		if (random.nextInt(3) == 0) {
			return route.batchSize(5)
				.batchTimeout(Duration.ofMillis(10))
				.batchHandler(String.class, this::store)
				.build();
		}
		return route.handler(String.class, (text, context) -> store(List.of(text), List.of(context))).build();
	}

	/**
	 * Records either all the messages or none, like a transaction. Some messages of panel
	 * 0 fail once.
	 */
	private void store(List<String> texts, List<MqttRouteContext> contexts) {
		for (int i = 0; i < texts.size(); i++) {
			if (contexts.get(i).topicVariable("id").equals("0") && texts.get(i).endsWith("7")
					&& this.failed.add(texts.get(i))) {
				throw new IllegalStateException("Not yet");
			}
		}
		for (int i = 0; i < texts.size(); i++) {
			handled(contexts.get(i).topicVariable("id")).add(texts.get(i));
		}
	}

	@Test
	void newVersionGetsTheBacklogOnceTheRunningCallHasEnded() {
		CountDownLatch release = new CountDownLatch(1);
		application(this.preset).run((context) -> {
			routes(context).register(route("panels", "old/{id}").handler((delivery) -> {
				handled("old").add("call");
				release.await();
			}).build()).join();
			routes(context).register(route("marker", "marker").build()).join();
			publish("old/1", "1", "2", "3");
			handledUntilNow("marker", "marker");
			await().until(() -> !handled("old").isEmpty());
			CompletableFuture<Void> replaced = routes(context).replace(route("panels", "new/{id}").build());
			awaitSubscribed(context, "new/+");
			assertThat(replaced).isNotDone();
			assertThat(handled("panels")).isEmpty();
			release.countDown();
			replaced.join();
			publish("old/1", "unsubscribed");
			assertThat(handledUntilNow("panels", "new/1")).containsExactly("2", "3");
			assertThat(handled("old")).hasSize(1);
		});
	}

	@Test
	void pausedRouteKeepsItsPauseAndItsBacklogThroughSeveralEdits() {
		application(this.preset).run((context) -> {
			routes(context).register(route("panels", "a").build()).join();
			routes(context).pause("panels");
			publish("a", "1");
			routes(context).replace(route("panels", "a", "b").build()).join();
			publish("b", "2");
			routes(context).register(route("marker", "marker").build()).join();
			handledUntilNow("marker", "marker");
			routes(context).replace(route("panels", "a").qos(2).build()).join();
			assertThat(handled("panels")).isEmpty();
			routes(context).resume("panels");
			assertThat(handledUntilNow("panels", "a")).containsExactly("1", "2");
		});
	}

	@Test
	void editThatCuresAnOutageGetsTheMessagesThatWaited() {
		application(this.preset, "route.on-outage=wait").run((context) -> {
			routes(context).register(route("panels", "a").handler(String.class, (text, message) -> {
				this.failed.add(text);
				throw new SQLException("Connection refused", "08001");
			}).build()).join();
			publish("a", "1", "2");
			await().until(() -> engine(context).session().state() == SessionState.DEGRADED);
			routes(context).replace(route("panels", "b").build()).join();
			assertThat(handledUntilNow("panels", "b")).containsExactly("1", "2");
			await().until(() -> engine(context).session().state() == SessionState.ACTIVE);
		});
	}

	@Test
	void storedRetryOfADroppedTopicGoesToTheNewVersion() {
		application(this.preset, "route.on-failure=retry-later", "route.retry.max-retries=0",
				"route.retry-later.max-retries=1000", "route.retry-later.initial-interval=200ms",
				"route.retry-later.multiplier=1")
			.run((context) -> {
				routes(context).register(route("panels", "a").handler(this::refuse).build()).join();
				publish("a", "1");
				await().until(() -> engine(context).router().storedRetries() == 1);
				routes(context).replace(route("panels", "b").handler(this::refuse).build()).join();
				routes(context).replace(route("panels", "b").build());
				await().until(() -> handled("panels").contains("1"));
			});
	}

	private void refuse(MqttDelivery delivery) {
		throw new IllegalStateException("Later");
	}

	@Test
	void messageThatAwaitsAManualAcknowledgementIsNotRepeated() {
		CompletableFuture<Acknowledgment> kept = new CompletableFuture<>();
		application(this.preset).run((context) -> {
			routes(context)
				.register(route("panels", "a").ackMode(AckMode.MANUAL)
					.handler((delivery, acknowledgment) -> kept.complete(acknowledgment))
					.build())
				.join();
			publish("a", "1");
			kept.join();
			routes(context).replace(route("panels", "a", "b").build());
			awaitSubscribed(context, "b");
			kept.join().acknowledge();
			assertThat(handledUntilNow("panels", "a")).isEmpty();
		});
	}

}
