package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests ranges that are incomplete because of an earlier replay or a running erasure. */
class ReplayGapTests extends ReplayFixture {

	private final Instant start = this.clock.now();

	@Test
	void expiredMessageThatANewRouteHasHandledInAReplayIsMissing() throws IOException {
		deploy(running("old", "a/#"));
		receive("a/1", "short", Duration.ofMinutes(1));
		settle();
		deploy(running("old", "a/#"), running("new", "a/#"), running("unreplayed", "a/#"));
		assertThat(replayed("new")).containsExactly("new:short");
		assertThat(isComplete("new", this.start)).isTrue();
		crash();
		deploy(running("old", "a/#"), running("new", "a/#"), running("unreplayed", "a/#"));
		pass(Duration.ofMinutes(1));
		assertThat(isComplete("new", this.start)).isFalse();
		assertThat(isComplete("new", this.clock.now().minusSeconds(30))).isTrue();
		assertThat(isComplete("old", this.start)).isTrue();
		assertThat(isComplete("unreplayed", this.start)).isTrue();
	}

	@Test
	void erasedMessageThatANewRouteHasHandledInAReplayIsMissing() {
		deploy(running("old", "a/#"));
		publishNumbers(0, 10);
		deploy(running("old", "a/#"), running("odd", "+/odd"), running("even", "+/even"));
		assertThat(replayed("odd")).hasSize(5);
		assertThat(replayed("even")).hasSize(5);
		discard("old", "a/odd");
		settle();
		assertThat(isComplete("odd", this.start)).isFalse();
		assertThat(isComplete("even", this.start)).isTrue();
	}

	@Test
	void replayedMessageOfAFilterThatANewRouteHasDroppedIsMissing() {
		deploy(running("old", "a/#"));
		publishNumbers(0, 10);
		deploy(running("old", "a/#"), running("new", "+/odd", "+/even"));
		assertThat(replayed("new")).hasSize(10);
		deploy(running("old", "a/#"), running("new", "+/odd"));
		assertThat(isComplete("new", this.start)).isFalse();
	}

	@Test
	void rangeIsIncompleteBeforeARunningErasureHasReachedIt() {
		deploy(running("route", "a/#"), running("other", "b"));
		for (int i = 0; i < 500; i++) {
			publish("b", i + PADDING);
		}
		pass(Duration.ofSeconds(1));
		Instant from = this.clock.now();
		publish("a/1", "one");
		settle();
		BacklogOrder erasure = control().discard(count(selection("other", "#")));
		BacklogCount count = answer(
				erasure.stored().thenCompose((stored) -> control().count(control().plan(all("route").since(from)))));
		assertThat(count.complete()).isFalse();
	}

}
