package io.gobridge.mqtt.router.inbox;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests moving a stranded backlog, the stored messages of a route that no longer exists,
 * to another route.
 */
@Tag("slow")
class BacklogMoveTests extends BacklogFixture {

	@Test
	void goesAheadOfWhatTheTargetHasReadAhead() {
		strand(300, paused("new", "a/+"), running("unrelated", "b"));
		publishNumbers(300, 400);
		assertThat(control().candidates("old"::equals).get("old")).containsExactly("new");
		BacklogOrder order = control().move("old", "new");
		resumeOnceStored(order, "new");
		assertCompleted(order, 300);
		assertThat(this.handled).isEqualTo(numbers("new", 0, 400, 1));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void leavesWhatTheTargetDoesNotMatch() {
		strand(100, running("even", "a/even"), running("odd", "a/odd"));
		BacklogOrder order = control().move("old", "even");
		settle();
		assertCompleted(order, 50);
		assertThat(order.outcome().message()).startsWith("50 messages stay stranded");
		assertThat(this.handled).isEqualTo(numbers("even", 0, 100, 2));
		assertThat(reported(Reason.INBOX_STRANDED)).containsExactly("old");
		control().move("old", "odd");
		settle();
		assertThat(handledBy("odd")).isEqualTo(numbers("odd", 1, 100, 2));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void doublesNothingThatTheTargetHasHad() {
		deploy(paused("old", "a/#"), running("peer", "a/even"));
		publishNumbers(0, 100);
		deploy(running("peer", "a/+"));
		BacklogOrder order = control().move("old", "peer");
		settle();
		assertCompleted(order, 50);
		assertThat(this.handled).containsExactlyInAnyOrderElementsOf(numbers("peer", 0, 100, 1));
	}

	@Test
	void twoBacklogsOfTheSameMessagesReachTheTargetOnce() {
		deploy(paused("store", "a/#"), paused("alert", "a/#"));
		publishNumbers(0, 20);
		deploy(running("archive", "a/#"));
		control().move("store", "archive");
		settle();
		deploy(running("archive", "a/#"));
		BacklogOrder second = control().move("alert", "archive");
		settle();
		assertCompleted(second, 0);
		assertThat(this.handled).isEqualTo(numbers("archive", 0, 20, 1));
	}

	@Test
	void waitsAfterARestartForATargetThatIsRegisteredLater() {
		strand(100, paused("new", "a/+"));
		control().move("old", "new");
		deploy(running("unrelated", "b"));
		assertThat(control().orders().get(0).outcome()).isNull();
		this.registry.register(running("new", "a/+").build());
		applyRoutes();
		settle();
		assertCompleted(control().orders().get(0), 100);
		assertThat(this.handled).isEqualTo(numbers("new", 0, 100, 1));
	}

	@Test
	void failsIfTheTargetDoesNotReturn() {
		strand(100, paused("new", "a/+"));
		control().move("old", "new");
		deploy(running("unrelated", "b"));
		pass(GRACE);
		BacklogOrder.Outcome outcome = control().orders().get(0).outcome();
		assertThat(outcome.completed()).isFalse();
		assertThat(outcome.message()).contains("'new' no longer exists");
		assertThat(backlog("old").messages()).isEqualTo(100);
	}

	@Test
	void deadLettersContinueAfterARestart() {
		this.deadLetters = DeadLetterStores.writingWith((letter) -> CompletableFuture.completedFuture(null));
		strand(100, running("unrelated", "b"));
		this.router.deadLetterBacklog("old");
		deploy(running("unrelated", "b"));
		assertThat(control().orders().get(0).outcome()).isNull();
		pass(GRACE);
		assertCompleted(control().orders().get(0), 100);
		assertThat(this.deadLettered).hasSize(100);
	}

	private void strand(int messages, MqttRouteDefinitionBuilder... next) {
		deploy(paused("old", "a/#"));
		publishNumbers(0, messages);
		deploy(next);
		assertThat(backlog("old").missing()).isTrue();
	}

}
