package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which of the kept messages a replay gets. */
class ReplayChoiceTests extends ReplayFixture {

	@BeforeEach
	void storeDeadLetters() {
		this.deadLetters = DeadLetterStores.writingWith((letter) -> CompletableFuture.completedFuture(null));
	}

	@Test
	void timesAndTopicFilterNarrowTheReplay() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		settle();
		Instant from = this.clock.now();
		publishNumbers(100, 200);
		settle();
		Instant until = this.clock.now();
		publishNumbers(200, 300);
		this.handled.clear();
		replay(BacklogSelection.of("route", TopicFilter.of("a/odd"), until).since(from));
		settle();
		assertThat(this.handled).isEqualTo(numbers("route", 101, 200, 2));
	}

	@Test
	void newRouteGetsWhatItsFiltersMatch() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		deploy(running("route", "a/#"), running("new", "+/odd"));
		assertThat(replayed("new")).isEqualTo(numbers("new", 1, 100, 2));
	}

	@Test
	void copiesForOverlappingFiltersCountOnce() {
		deploy(running("first", "a/#"), running("second", "+/x"));
		for (String text : List.of("on", "on", "off", "on")) {
			send(text, null, "a/#");
			send(text, null, "+/x");
		}
		assertThat(this.handled).hasSize(8);
		deploy(running("first", "a/#"), running("second", "+/x"), running("new", "#"));
		for (int round = 0; round < 2; round++) {
			for (String route : List.of("first", "second", "new")) {
				assertThat(replayed(route)).containsExactly(route + ":on", route + ":on", route + ":off",
						route + ":on");
			}
		}
	}

	@Test
	void copyOfAnotherRouteDoesNotBringBackADeadLetterOrTheBacklog() {
		deploy(running("first", "a/#"), rejecting("second", "+/x"));
		for (String text : List.of("bad", "good", "waiting")) {
			if (text.equals("waiting")) {
				pause("second");
			}
			send(text, null, "a/#");
			send(text, null, "+/x");
		}
		assertThat(replayable(all("second"))).isEqualTo(1);
		assertThat(replayable(all("first"))).isEqualTo(3);
	}

	@Test
	void retainedMessageForANewSubscriptionReplacesNoNewerValue() {
		deploy(running("old", "a/#"));
		Stream.of("1", "2", "3").forEach((text) -> send(text, null, "a/#"));
		deploy(running("old", "a/#"), running("new", "+/x"));
		this.retained = true;
		send("1", null, "+/x");
		receive("b/x", "only retained", null, plan().get("+/x").identifier());
		work();
		assertThat(replayed("old")).containsExactly("old:1", "old:2", "old:3");
		assertThat(replayed("new")).containsExactly("new:1", "new:2", "new:3", "new:only retained");
	}

	@Test
	void liveMessageWithTheRetainFlagIsOrdinary() {
		deploy(running("old", "a/#").retainAsPublished(true));
		this.retained = true;
		Stream.of("1", "2").forEach((text) -> send(text, null, "a/#"));
		deploy(running("old", "a/#").retainAsPublished(true), running("new", "+/x"));
		assertThat(replayed("new")).containsExactly("new:1", "new:2");
	}

	@Test
	void discardOfAReplayLeavesItsMessagesForTheNextReplay() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		pause("route");
		BacklogOrder replay = replay(all("route"));
		publishNumbers(100, 104);
		discard("route", null);
		resume("route");
		assertCompleted(replay, 0);
		assertThat(replay.outcome().message()).startsWith("100 messages were left out");
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 100, 1));
	}

	@Test
	void expiredMessageComesOnlyToTheRouteThatHasHandledIt() {
		deploy(running("route", "a/#"), paused("late", "a/#"));
		send("short", Duration.ofSeconds(5), "a/#");
		send("long", Duration.ofMinutes(5), "a/#");
		pass(Duration.ofSeconds(6));
		deploy(running("route", "a/#"), running("late", "a/#"), running("new", "a/#"));
		assertThat(replayed("route")).containsExactly("route:short", "route:long");
		assertThat(replayed("late")).containsExactly("late:long");
		assertThat(replayed("new")).containsExactly("new:long");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void deadLetterIsLeftOutForItsRouteAlone(boolean crash) throws IOException {
		deploy(rejecting("route", "a/#"), running("other", "a/#"));
		publish("a/1", "one", "bad", "two");
		if (crash) {
			crash();
		}
		deploy(running("route", "a/#"), running("other", "a/#"));
		assertThat(replayed("route")).containsExactly("route:one", "route:two");
		assertThat(replayed("other")).containsExactly("other:one", "other:bad", "other:two");
	}

	@Test
	void manyDeadLettersMoveFromMemoryToTheFiles() {
		deploy(rejecting("route", "a/#"));
		for (int i = 0; i < 2500; i++) {
			publish("a/1", (i % 500 == 0) ? "good" : "bad");
		}
		deploy(running("route", "a/#"));
		assertThat(replayed("route")).hasSize(5).containsOnly("route:good");
		assertThat(inbox().resolve("progress-0").toFile().length()).isLessThan(3000);
	}

	@Test
	void skippedMessageIsLeftOut() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 100);
		answer(this.router.skip("route", 100));
		answer(this.router.skip("route", 1));
		resume("route");
		assertThat(replayed("route")).isEqualTo(numbers("route", 1, 99, 1));
	}

	@Test
	void discardedBacklogIsLeftOutForItsRouteAndForNewRoutes() {
		deploy(paused("route", "a/#"), running("other", "a/odd"));
		publishNumbers(0, 200);
		assertThat(discard("route", null).total()).isEqualTo(200);
		settle();
		deploy(running("route", "a/#"), running("other", "a/odd"), running("new", "#"));
		assertThat(replayed("route")).isEmpty();
		assertThat(replayed("other")).isEqualTo(numbers("other", 1, 200, 2));
		assertThat(replayed("new")).isEqualTo(numbers("new", 1, 200, 2));
	}

	@Test
	void discardWithATopicFilterErasesHandledMessagesForAllRoutes() throws IOException {
		deploy(running("route", "a/#"), running("other", "a/#"));
		publishNumbers(0, 200);
		BacklogCount count = count(selection("route", "a/odd"));
		assertThat(count.messages()).isEqualTo(100).isEqualTo(count.handled());
		BacklogOrder order = discard("route", "a/odd");
		settle();
		assertCompleted(order, 100);
		assertThat(order.outcome().message()).isNull();
		assertThat(storedBytes().replace("a/#", "")).doesNotContain("a/odd");
		assertThat(replayed("other")).isEqualTo(numbers("other", 0, 200, 2));
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 200, 2));
	}

	@Test
	void erasedMessageThatAnotherRouteHandlesLaterIsNotKept() {
		deploy(running("route", "a/#"), paused("other", "a/#"));
		publishNumbers(0, 200);
		discard("route", "a/odd");
		settle();
		resume("other");
		assertThat(handledBy("other")).hasSize(200);
		assertThat(replayed("other")).isEqualTo(numbers("other", 0, 200, 2));
	}

	@ParameterizedTest
	@ValueSource(strings = { "route", "other" })
	void erasureReachesARunningReplay(String route) {
		deploy(running("route", "a/#"), running("other", "a/#"));
		publishNumbers(0, 200);
		pause("other");
		BacklogOrder replay = replay(all("other"));
		settle();
		this.handled.clear();
		BacklogOrder discard = discard(route, "a/odd");
		settle();
		assertCompleted(discard, 100);
		resume("other");
		assertThat(this.handled).isEqualTo(numbers("other", 0, 200, 2));
		assertCompleted(replay, 100);
	}

	private MqttRouteDefinitionBuilder rejecting(String id, String filter) {
		return running(id, filter).onFailure(OnFailure.DEAD_LETTER)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				if (new String(delivery.payload(), StandardCharsets.UTF_8).equals("bad")) {
					acknowledgment.reject("bad");
				}
				else {
					acknowledgment.acknowledge();
				}
			});
	}

	/**
	 * Delivers the copy of a publish to {@code a/x} that a broker sends for one filter.
	 */
	private void send(String text, Duration expiry, String filter) {
		receive("a/x", text, expiry, plan().get(filter).identifier());
		work();
	}

}
