package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when a route gets the messages of a replay, and how a replay ends. */
class ReplayOrderTests extends ReplayFixture {

	@Test
	void onlyTheChosenRouteGetsTheMessagesAgain() {
		deploy(running("route", "a/#"), running("other", "a/#"));
		publishNumbers(0, 200);
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 200, 1));
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 200, 1));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void replayedMessageIsADuplicateWithItsFirstArrival() {
		List<MqttDelivery> deliveries = new ArrayList<>();
		deploy(running("route", "a/#").handler((delivery) -> deliveries.add(delivery)));
		publish("a/1", "one");
		pass(Duration.ofSeconds(5));
		replayed("route");
		assertThat(deliveries).extracting(MqttDelivery::duplicate).containsExactly(false, true);
		assertThat(deliveries.get(1).receivedAt().toEpochMilli())
			.isEqualTo(deliveries.get(0).receivedAt().toEpochMilli());
	}

	@Test
	void replayComesBeforeTheBacklogAndNewMessages() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		// These wait in the route's lane when it is paused.
		receive("a/even", "100");
		receive("a/odd", "101");
		this.loop.runReady();
		pause("route");
		publishNumbers(102, 150);
		int handledBefore = this.handled.size();
		this.handled.clear();
		BacklogOrder order = replay(all("route"));
		publishNumbers(150, 160);
		assertThat(backlog("route").messages()).isEqualTo(160);
		resume("route");
		assertThat(this.handled).isEqualTo(numbers("route", 0, 160, 1));
		assertCompleted(order, handledBefore);
	}

	@Test
	void heldTopicEndsWithItsNewestValue() {
		deploy(holding("route"));
		publish("a", "a1");
		this.failing.add("a");
		publish("a", "a2", "a3");
		publish("b", "b1");
		this.failing.clear();
		assertThat(replayed("route")).containsExactly("a1", "a2", "a3", "b1");
	}

	@Test
	void failingReplayedMessageHoldsOnlyItsTopic() {
		deploy(holding("route"));
		publish("a", "a1");
		publish("b", "b1");
		this.handled.clear();
		this.failing.add("a");
		BacklogOrder order = replay(all("route"));
		publish("a", "a2");
		publish("b", "b2");
		settle();
		assertThat(order.outcome()).isNull();
		recover("a");
		settle();
		assertThat(this.handled).containsExactly("b1", "b2", "a1", "a2");
		assertCompleted(order, 2);
	}

	@Test
	void replayWaitsForARunningHandlerAndIncludesItsMessage() {
		List<RoutedDelivery> running = new ArrayList<>();
		deploy(deciding("route", running::add));
		publish("a", "one");
		CompletableFuture<BacklogOrder> started = control().replay(control().plan(all("route")));
		settle();
		assertThat(started).isNotDone();
		running.get(0).acknowledge();
		settle();
		assertThat(started.join().total()).isEqualTo(1);
		assertThat(running).hasSize(2);
	}

	@Test
	void replayIsRefusedIfAHandlerDoesNotEnd() {
		List<RoutedDelivery> running = new ArrayList<>();
		deploy(deciding("route", running::add));
		publish("a", "one");
		CompletableFuture<BacklogOrder> started = control().replay(control().plan(all("route")));
		publish("b", "two");
		pass(Duration.ofSeconds(21));
		assertThat(started.exceptionNow()).hasMessageContaining("Nothing was replayed");
		assertThat(running).map(KeyHoldFixture::text).containsExactly("one", "two");
		assertThat(control().orders()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void replayContinuesAfterARestart(boolean crash) throws IOException {
		deploy(running("route", "a/#"));
		publishNumbers(0, 300);
		this.handled.clear();
		start(running("route", "a/#").handler((delivery) -> {
			this.handled.add("route:" + new String(delivery.payload()).trim());
			if (this.handled.size() == 130) {
				pause("route");
			}
		}));
		replay(all("route"));
		work();
		assertThat(this.handled.size()).isBetween(130, 140);
		publishNumbers(300, 310);
		if (crash) {
			crash();
		}
		deploy(running("route", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("route", 0, 310, 1));
		assertCompleted(control().orders().get(0), 300);
	}

	@Test
	void replayFollowsARenamedRoute() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		pause("route");
		replay(all("route"));
		this.handled.clear();
		this.formerly.put("renamed", List.of("route"));
		deploy(running("renamed", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("renamed", 0, 100, 1));
		assertCompleted(control().orders().get(0), 100);
		assertThat(replayed("renamed")).isEqualTo(numbers("renamed", 0, 100, 1));
	}

	@Test
	void stoppedReplayStaysStoppedAndCanBeAskedForAgain() throws IOException {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		pause("route");
		replay(all("route"));
		publishNumbers(100, 110);
		assertThat(failure(control().replay(control().plan(all("route"))))).hasMessageContaining("still running");
		this.handled.clear();
		BacklogOrder stopped = answer(control().stopReplay("route"));
		assertThat(stopped.done()).isZero();
		assertThat(backlog("route").messages()).isEqualTo(10);
		crash();
		deploy(running("route", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("route", 100, 110, 1));
		assertThat(failure(control().stopReplay("route"))).hasMessageContaining("No replay");
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 110, 1));
	}

	@Test
	void countIsConfirmedOnlyOnce() {
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		BacklogSelection counted = answer(control().count(control().plan(all("route")))).selection();
		answer(control().replay(control().plan(counted)));
		assertThat(control().count(control().plan(all("route"))).exceptionNow()).hasMessageContaining("still running");
		settle();
		assertThat(failure(control().replay(control().plan(counted)))).hasMessageContaining("new token");
		assertThat(this.handled).containsExactly("route:one", "route:one");
	}

	private Throwable failure(CompletableFuture<?> request) {
		work();
		return request.exceptionNow();
	}

	@Test
	void ageOfAReplayCountsFromItsStart() {
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		pass(Duration.ofMinutes(1));
		pause("route");
		Instant start = replay(all("route")).startedAt();
		assertThat(backlog("route").oldest()).isEqualTo(start);
	}

	@Test
	void replayWithoutMessagesEnds() {
		deploy(running("route", "a/#"));
		BacklogOrder order = replay(BacklogSelection.of("route", null, null).since(this.clock.now()));
		settle();
		assertCompleted(order, 0);
		publish("a/1", "one");
		assertThat(this.handled).containsExactly("route:one");
	}

}
