package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.ReplayPlan;
import io.gobridge.mqtt.message.UserProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests whether a replay knows that it has all that its route has handled. */
class ReplayCompletenessTests extends ReplayFixture {

	private final Instant start = this.clock.now();

	@Test
	void rangeBeforeTheFirstMessageOfANewSessionIsComplete() throws IOException {
		deploy(running("route", "a/#"));
		assertThat(isComplete("route", Instant.EPOCH)).as("the broker had a session").isFalse();
		open(2, false);
		settle();
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		crash();
		deploy(running("route", "a/#"));
		assertThat(isComplete("route", Instant.EPOCH)).isTrue();
	}

	@Test
	void lostSessionMakesNoRangeComplete() {
		this.retention = null;
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		settle();
		this.retention = Duration.ofHours(1);
		deploy(running("route", "a/#"));
		open(2, false);
		assertIncompleteUntilNow();
	}

	@Test
	void timeWithoutARetentionIsIncomplete() {
		deploy(running("route", "a/#"));
		this.retention = null;
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		settle();
		this.retention = Duration.ofHours(1);
		deploy(running("route", "a/#"));
		assertIncompleteUntilNow();
	}

	@ParameterizedTest
	@ValueSource(ints = { 121, 130, 300 })
	void messagePastTheRetentionIsMissing(int seconds) {
		this.retention = Duration.ofMinutes(2);
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		pass(Duration.ofSeconds(100));
		publish("a/1", "two");
		assertThat(isComplete("route", this.start)).isTrue();
		pass(Duration.ofSeconds(seconds - 100));
		assertIncompleteUntilNow();
	}

	@Test
	void confirmationIsRefusedIfMessagesWereEvictedSinceTheCount() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		BacklogCount count = answer(control().count(control().plan(all("route").since(this.start))));
		assertThat(count.complete()).isTrue();
		settle();
		publishNumbers(100, 1000);
		ReplayPlan plan = control().plan(count.selection());
		plan.requireComplete();
		CompletableFuture<BacklogOrder> started = control().replay(plan);
		work();
		assertThat(started.exceptionNow()).hasMessageContaining("no longer complete");
		assertIncompleteUntilNow();
		assertThat(this.handled).hasSize(1001);
	}

	@Test
	void erasureIsAGapOnlyForTheRoutesThatHandleItsMessages() throws IOException {
		deploy(running("route", "a/#"), paused("late", "a/#"), paused("discarded", "a/#"), running("other", "b"));
		publishNumbers(0, 200);
		discard("discarded", "a/odd");
		settle();
		crash();
		deploy(running("route", "a/#"), running("late", "a/#"), running("discarded", "a/#"), running("other", "b"));
		assertThat(Stream.of("route", "late", "discarded", "other").filter((id) -> isComplete(id, this.start)))
			.containsExactly("discarded", "other");
		assertIncompleteUntilNow();
	}

	@Test
	void discardThatSparesHandledMessagesLeavesTheRangeComplete() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		pause("route");
		publishNumbers(100, 114);
		BacklogCount count = count(selection("route", "a/odd").sparingHandled());
		assertThat(count.messages()).isEqualTo(7);
		control().discard(count);
		// The discard is stored, and continues after the restart.
		stop();
		deploy(running("route", "a/#"));
		assertThat(replayed("route")).hasSize(107);
		assertThat(isComplete("route", this.start)).isTrue();
	}

	@Test
	void erasureRemovesTheFilterOfAnEarlierReplay() {
		deploy(running("route", "a/#"));
		publish("a/17", "one");
		replay(selection("route", "a/17").since(this.start));
		settle();
		discard("route", "a/17");
		pass(Duration.ofMinutes(2));
		for (String file : List.of("progress-0", "progress-1")) {
			assertThat(inbox().resolve(file)).content(StandardCharsets.ISO_8859_1).doesNotContain("a/17");
		}
	}

	@Test
	void messageThatBypassesTheInboxIsMissing() throws IOException {
		this.inboxMinQos.put("route", 1);
		deploy(running("route", "a/#"));
		publish("a/1", "stored");
		assertThat(isComplete("route", this.start)).isTrue();
		epoch().accept(new StoredDelivery("a/1", new byte[1], 0, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", this.clock.now()), 0, new int[0]);
		work();
		crash();
		deploy(running("route", "a/#"));
		pass(Duration.ofSeconds(10));
		assertIncompleteUntilNow();
	}

	@Test
	void timeInAGroupIsIncomplete() {
		deploy(running("route", "a/#").group("all"));
		assertThat(isComplete("route", this.clock.now())).isFalse();
		deploy(running("route", "a/#"));
		assertIncompleteUntilNow();
	}

	@Test
	void messageOfAFilterThatTheRouteHasDroppedIsMissing() {
		deploy(running("route", "a/#", "b"));
		publish("b", "one");
		deploy(running("route", "a/#"));
		assertIncompleteUntilNow();
	}

	@Test
	void messagesOfAMissingFileAreMissing() throws IOException {
		deploy(running("route", "a/#"));
		publishNumbers(0, 200);
		settle();
		stop();
		Files.delete(segments().get(1));
		deploy(running("route", "a/#"));
		assertIncompleteUntilNow();
	}

	@Test
	void timeBeforeAnImportIsIncomplete() {
		deploy(running("route", "a/#"));
		publish("a/1", "one");
		settle();
		stop();
		Path former = this.directory.resolve("former");
		try (ClosedInbox from = closed(former); ClosedInbox to = closed(inbox())) {
			from.moveTo(to);
		}
		deploy(running("route", "a/#"));
		assertIncompleteUntilNow();
	}

	/**
	 * Checks that a range from the beginning is incomplete, and that a later one is not.
	 */
	private void assertIncompleteUntilNow() {
		assertThat(isComplete("route", this.start)).isFalse();
		settle();
		Instant later = this.clock.now();
		publish("a/1", "later");
		assertThat(isComplete("route", later)).isTrue();
	}

}
