package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests how an operator discards the backlog that a paused, running or removed route has
 * in the inbox.
 */
@Tag("slow")
class BacklogDiscardTests extends BacklogFixture {

	@Test
	void sparesLaterMessagesAndOtherRoutes() {
		deploy(paused("route", "a/#"), paused("other", "a/#"));
		publishNumbers(0, 300);
		BacklogCount count = count(selection("route", null));
		assertThat(count.messages()).isEqualTo(300);
		publishNumbers(300, 310);
		BacklogOrder order = control().discard(count);
		resumeOnceStored(order, "route");
		resume("other");
		assertCompleted(order, 300);
		assertThat(handledBy("route")).isEqualTo(numbers("route", 300, 310, 1));
		assertThat(handledBy("other")).isEqualTo(numbers("other", 0, 310, 1));
		assertThat(this.router.discarded()).isEqualTo(300);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void topicFilterLeavesTheRestInOrder(boolean stranded) {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 400);
		if (stranded) {
			deploy(running("other", "b"));
		}
		long bytes = this.router.inbox().bytes();
		assertCompleted(discard("route", "+/even"), 200);
		settle();
		assertThat(this.router.inbox().bytes()).isLessThan(bytes * 2 / 3);
		assertThat(backlog("route").messages()).isEqualTo(200);
		deploy(running("route", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("route", 1, 400, 2));
		assertCompleted(control().orders().get(0), 200);
	}

	@Test
	void ageLeavesWhatWasReceivedFromThatTimeOn() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 100);
		Instant first = receivedAtOfFirst();
		assertThat(count(BacklogSelection.of("route", null, first)).messages()).isZero();
		for (int number = 100; number < 110; number++) {
			epoch().accept(new StoredDelivery("a/even", Integer.toString(number).getBytes(StandardCharsets.UTF_8), 1,
					false, false, null, null, null, null, false, UserProperties.empty(), List.of(), "default",
					first.plusMillis(1)), 1000 + number, NONE);
			work();
		}
		BacklogOrder order = control().discard(count(BacklogSelection.of("route", null, first.plusMillis(1))));
		resumeOnceStored(order, "route");
		assertCompleted(order, 100);
		assertThat(this.handled).isEqualTo(numbers("route", 100, 110, 1));
	}

	private Instant receivedAtOfFirst() {
		return answer(control().scanner().page(new BacklogCursor(selection("route", null), 0), 1)).messages()
			.get(0)
			.delivery()
			.receivedAt();
	}

	@Test
	void takesWhatWaitsInLanes() {
		deploy(running("route", "a/#"));
		for (int number = 0; number < 100; number++) {
			receive((number % 2 == 0) ? "a/even" : "a/odd", Integer.toString(number));
			this.loop.runReady();
		}
		assertCompleted(discard("route", "a/odd"), 50);
		settle();
		assertThat(this.handled).isEqualTo(numbers("route", 0, 100, 2));
		assertThat(backlog("route")).isNull();
	}

	@Test
	void sparesTheMessageInAHandler() {
		deploy(running("route", "a/#").handler((delivery) -> {
			if (this.handled.isEmpty()) {
				assertThat(control().running("route")).hasSize(1);
				discard("route", null);
			}
			this.handled.add(delivery.topic());
		}));
		for (int number = 0; number < 50; number++) {
			receive("a/1", "x");
			this.loop.runReady();
		}
		settle();
		assertThat(this.handled).hasSize(1);
		assertCompleted(control().orders().get(0), 49);
		assertThat(control().orders().get(0).outcome().message()).startsWith("1 of the counted messages");
		assertThat(backlog("route")).isNull();
	}

	@Test
	void takesTheMessagesOfAHeldKey() {
		this.failing.addAll(List.of("a/even", "a/odd"));
		deploy(holding("route"));
		publishNumbers(0, 300);
		assertCompleted(discard("route", "a/even"), 150);
		this.failing.remove("a/even");
		publish("a/even", "later");
		recover("a/odd");
		settle();
		assertThat(this.handled).hasSize(151).startsWith("later", "1", "3").endsWith("299");
		assertThat(backlog("route")).isNull();
	}

	@Test
	void goesBeforeATakeoverThatBeginsMeanwhile() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 300);
		BacklogCount count = count(selection("route", "a/odd"));
		control().discard(count);
		this.formerly.put("renamed", List.of("route"));
		deploy(running("renamed", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("renamed", 0, 300, 2));
	}

	@Test
	void endsAStrandedBacklogAndItsReport() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 10);
		deploy(running("other", "b"));
		assertThat(reported(Reason.INBOX_STRANDED)).containsExactly("route");
		discard("route", null);
		settle();
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void routeHasOneOrderAtATimeAndFewEndedOnesAreKept() {
		deploy(paused("route", "a/#"));
		BacklogCount count = count(selection("route", null));
		for (int i = 0; i < 25; i++) {
			control().discard(count);
			assertThatIllegalStateException().isThrownBy(() -> control().discard(count))
				.withMessageContaining("still running");
			work();
		}
		assertThat(control().orders()).hasSize(20);
	}

	@Test
	void tokenHoldsOnlyForItsSelectionAndInbox() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 10);
		BacklogCount count = count(selection("route", "a/odd"));
		String token = control().tokens().issue(count);
		assertThat(control().tokens().redeem(token, selection("route", "a/odd"))).isEqualTo(count);
		for (BacklogSelection other : List.of(selection("route", null), selection("other", "a/odd"),
				BacklogSelection.of("route", TopicFilter.of("a/odd"), Instant.EPOCH))) {
			assertThat(control().tokens().redeem(token, other)).isNull();
		}
		assertThat(control().tokens().redeem("1" + token, selection("route", "a/odd"))).isNull();
		deploy(paused("route", "a/#"));
		assertThat(control().tokens().redeem(token, selection("route", "a/odd"))).isNull();
	}

}
