package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.KeyPrefix;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how discards, moves and skips of a route's backlog interact with each other, with
 * an import of the inbox, and with the backlog's reported age.
 */
@Tag("slow")
class BacklogOverlapTests extends BacklogFixture {

	private static final int MESSAGES = 400;

	private String folder = "inbox";

	private int arrivals;

	@BeforeEach
	void keepDeadLetters() {
		this.deadLetters = DeadLetterStores.writingWith((letter) -> CompletableFuture.completedFuture(null));
	}

	@Override
	public Path inbox() {
		return this.directory.resolve(this.folder);
	}

	@Test
	void aDiscardSparesWhatAMoveBringsAfterTheCount() {
		strand();
		BacklogOrder move = control().move("old", "new");
		move.stored().thenRun(() -> this.loop.execute(this::receiveDuringNextStep));
		work();
		BacklogCount count = count(selection("new", null));
		assertThat(count.messages()).isBetween(1L, MESSAGES - 1L);
		settle();
		assertCompleted(move, MESSAGES);

		resumeOnceStored(control().discard(count), "new");

		assertThat(handledBy("new")).isEqualTo(numbers("new", (int) count.messages(), MESSAGES, 1));
	}

	@Test
	void anHeirWaitsForWhatAMoveLeaves() {
		deploy(paused("old", "a/#"));
		publishNumbers(0, 10);
		deploy(paused("even", "a/even"));
		control().move("old", "even");
		start(paused("even", "a/even"), running("heir", "a/#"));
		receive("a/odd", "11");
		settle();

		assertThat(handledBy("heir")).isEqualTo(numbers("heir", 1, 12, 2));
	}

	@Test
	void aSkippedMessageIsNotTakenOver() {
		deploy(paused("old", "a/#"));
		publishNumbers(0, 4);
		this.formerly.put("new", List.of("old"));
		start(running("new", "a/#"));
		CompletableFuture<SkipResult> skip = this.router.skip("old", 1);
		settle();

		assertThat(skip.join()).isInstanceOf(SkipResult.Skipped.class);
		assertThat(this.handled).isEqualTo(numbers("new", 1, 4, 1));
		assertThat(backlog("old")).isNull();
	}

	@Test
	void anIdNamesNoOtherMessageAfterAnImport() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 4);
		deploy(paused("route", "a/#"));
		publishNumbers(4, 12);
		stop();
		try (ClosedInbox from = closed("inbox"); ClosedInbox to = closed("renamed")) {
			from.moveTo(to);
		}
		this.folder = "renamed";
		deploy(paused("route", "a/#"));

		assertThat(answer(this.router.skip("route", 5))).isEqualTo(SkipResult.Refusal.SETTLED);
		assertThat(answer(control().scanner().page(new BacklogCursor(selection("route", null), 12), 100)).messages())
			.hasSize(8);
	}

	@Test
	void aMessageFromTheSameMillisecondIsNotOlder() {
		deploy(paused("route", "a/#"));
		this.loop.advance(Duration.ofNanos(1000));
		Instant before = this.clock.now();
		arrive("a/1", 1);

		assertThat(count(BacklogSelection.of("route", null, before)).messages()).isZero();
	}

	/**
	 * The newer messages survive the discard either because it selects by age, or because
	 * they arrived after it counted its messages.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aStrandedBacklogIsAsOldAsWhatADiscardLeaves(boolean byAge) {
		deploy(running("unrelated", "b"));
		this.registry.register(paused("old", "a/#").build());
		applyRoutes();
		arrive("a/1", 20);
		pass(Duration.ofSeconds(5));
		Instant later = this.clock.now().truncatedTo(ChronoUnit.MILLIS);
		BacklogCount count = count(selection("old", null));
		arrive("a/2", 20);
		this.registry.unregister("old");
		applyRoutes();
		settle();
		assertThat(backlog("old").missing()).isTrue();

		control().discard(byAge ? count(BacklogSelection.of("old", null, later)) : count);
		settle();

		assertThat(backlog("old").messages()).isEqualTo(20);
		assertThat(backlog("old").oldest()).isEqualTo(later);
		deploy(running("unrelated", "b"));
		assertThat(backlog("old").oldest()).isEqualTo(later);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aDiscardByAgeEndsTheLag(boolean held) {
		this.maxLag = Duration.ofSeconds(10);
		this.failing.addAll(List.of("a/1", "a/2"));
		deploy(held ? holding("route") : paused("route", "a/#"));
		this.router.lag().start();
		arrive("a/1", 100);
		pass(Duration.ofSeconds(12));
		Instant later = this.clock.now().truncatedTo(ChronoUnit.MILLIS);
		arrive("a/2", 100);
		assertThat(reported(Reason.ROUTE_LAG)).containsExactly("route");

		control().discard(count(BacklogSelection.of("route", null, later)));
		pass(Duration.ofSeconds(3));

		assertThat(backlog("route").oldest()).isEqualTo(later);
		assertThat(reported(Reason.ROUTE_LAG)).isEmpty();
	}

	/**
	 * Has a message arrive during the inbox's next step, which makes a running move pause
	 * after its first segment file.
	 */
	private void receiveDuringNextStep() {
		control().scanner().count(new BacklogCursor(selection("live", null), 0)).thenRun(() -> receive("b", "live"));
	}

	private void strand() {
		deploy(paused("old", "a/#"));
		publishNumbers(0, MESSAGES);
		deploy(paused("new", "a/+"), running("live", "b"));
	}

	private void arrive(String topic, int messages) {
		for (int i = 0; i < messages; i++) {
			epoch().accept(
					new StoredDelivery(topic, "x".getBytes(StandardCharsets.UTF_8), 1, false, false, null, null, null,
							null, false, UserProperties.empty(), List.of(), "default", this.clock.now()),
					++this.arrivals, NONE);
			work();
		}
	}

	private ClosedInbox closed(String name) {
		return new ClosedInbox(KeyPrefix.ofConfigured("default"),
				new InboxSettings("default", this.directory.resolve(name), maxSize(), 1 << 20, (time) -> {
				}));
	}

}
