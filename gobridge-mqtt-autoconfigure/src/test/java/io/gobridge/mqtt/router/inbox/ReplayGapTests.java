package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests rare orders of replays, erasures and crashes that could lose a deleted row. */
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

	@Test
	void erasedMessageIsMissingAfterACrashBeforeTheNextCheckpoint(@TempDir Path earlier) throws IOException {
		deploy(running("route", "a/#"));
		publishNumbers(0, 10);
		settle();
		BacklogOrder erasure = control().discard(count(selection("route", "a/odd")));
		answer(erasure.stored().thenRun(() -> copyCheckpoints(inbox(), earlier)));
		settle();
		crash();
		copyCheckpoints(earlier, inbox());
		deploy(running("route", "a/#"));
		settle();
		assertThat(replayable(all("route"))).isEqualTo(5);
		assertThat(isComplete("route", this.start)).isFalse();
	}

	private static void copyCheckpoints(Path from, Path to) {
		try {
			for (String name : List.of("progress-0", "progress-1")) {
				Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Test
	void deadLetterKeepsTheKeysOfAReplayWhoseTopicIsErased() {
		deploy(running("route", "a/#"));
		MqttDelivery letter = new StoredDelivery("a/1", new byte[1], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", this.clock.now());
		publish("a/1", "one");
		BacklogOrder replay = replay(selection("route", "a/1").since(this.start));
		settle();
		discard("route", "a/#");
		deploy(running("route", "a/#"));
		Inbox inbox = (Inbox) ReflectionTestUtils.getField(control(), "inbox");
		assertThat(inbox.replayNotes().replayOf(Set.of("route"), letter)).isEqualTo(replay.startedAt().toEpochMilli());
	}

	@Test
	void deadLetterKeepsTheKeysOfAReplayBeyondTheRetention() {
		this.retention = Duration.ofMinutes(1);
		deploy(running("route", "a/#"));
		MqttDelivery letter = new StoredDelivery("a/1", new byte[1], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", this.clock.now());
		publish("a/1", "one");
		BacklogOrder replay = replay(all("route"));
		pass(Duration.ofMinutes(2));
		Inbox inbox = (Inbox) ReflectionTestUtils.getField(control(), "inbox");
		assertThat(inbox.replayNotes().replayOf(Set.of("route"), letter)).isEqualTo(replay.startedAt().toEpochMilli());
	}

}
