package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests how long an inbox keeps handled messages, and which room they take. */
class RetentionTests extends ReplayFixture {

	private PowerLossDisk disk;

	@BeforeEach
	void createVolume() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(64 << 20);
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve("inbox");
	}

	@Test
	void messagesGoOnceTheyAreOlderThanTheRetention() throws IOException {
		this.retention = Duration.ofMinutes(2);
		deploy(running("route", "a/#"));
		assertThat(this.router.inbox().oldestKept()).isNull();
		Instant first = this.clock.now().truncatedTo(ChronoUnit.MILLIS);
		publish("a/1", "elder");
		pass(Duration.ofSeconds(100));
		publish("a/1", "younger");
		assertThat(this.router.inbox().oldestKept()).isEqualTo(first);
		pass(Duration.ofSeconds(21));
		assertThat(replayed("route")).containsExactly("route:younger");
		pass(Duration.ofSeconds(16));
		assertThat(storedBytes()).doesNotContain("elder").contains("younger");
		pass(Duration.ofSeconds(100));
		assertThat(this.router.inbox().oldestKept()).isNull();
		assertThat(segments()).isEmpty();
	}

	@Test
	void forwardJumpOfTheClockExpiresNothing() throws IOException {
		this.retention = Duration.ofMinutes(2);
		deploy(running("route", "a/#"));
		publish("a/1", "elder");
		receive("a/1", "expiring", Duration.ofMinutes(1));
		settle();
		this.clock.setWrong(Duration.ofDays(1));
		pass(Duration.ofSeconds(30));
		publish("a/1", "younger");
		assertThat(replayed("route")).containsExactly("route:elder", "route:expiring", "route:younger");
		pass(Duration.ofSeconds(106));
		assertThat(storedBytes()).doesNotContain("elder").contains("younger");
		pass(Duration.ofSeconds(30));
		assertThat(segments()).isEmpty();
	}

	@Test
	void pausedReplayOutlastsTheRetention() {
		this.retention = Duration.ofMinutes(1);
		deploy(running("route", "a/#"));
		publishNumbers(0, 200);
		pause("route");
		replay(all("route"));
		pass(Duration.ofMinutes(2));
		this.handled.clear();
		resume("route");
		assertThat(this.handled).isEqualTo(numbers("route", 0, 200, 1));
	}

	@ParameterizedTest
	@ValueSource(ints = { 64 << 20, 1 << 20 })
	void oldestMessagesMakeRoomWithoutAReport(int volume) {
		this.disk.faults().limitTo(volume);
		// The paused route needs one message of each segment.
		deploy(running("route", "a/#"), paused("slow", "b"));
		for (int from = 0; from < 3000; from += 40) {
			publishNumbers(from, from + 40);
			publish("b", "b" + from);
			pass(Duration.ofMillis(500));
			assertThat(this.degradations.current()).isEmpty();
		}
		assertThat(this.disk.faults().refusedWrites()).isZero();
		List<String> kept = replayed("route");
		assertThat(kept).hasSizeGreaterThan(200).isEqualTo(numbers("route", 3000 - kept.size(), 3000, 1));
		resume("slow");
		assertThat(handledBy("slow")).hasSize(75);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void backlogGetsAllTheRoom(boolean afterReplay) {
		this.retention = null;
		deploy(running("route", "a/#"));
		publishNumbers(0, 600);
		pause("route");
		int capacity = fill(600);
		resume("route");
		this.retention = Duration.ofHours(1);
		deploy(running("route", "a/#"));
		publishNumbers(0, 600);
		pause("route");
		if (afterReplay) {
			replay(all("route"));
			resume("route");
			pause("route");
		}
		assertThat(fill(600)).isGreaterThanOrEqualTo(capacity - 4);
	}

	@Test
	void acceptedReplayLosesNothingToNewMessages() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 600);
		pause("route");
		BacklogOrder order = replay(all("route"));
		int further = fill(600);
		this.handled.clear();
		resume("route");
		assertThat(this.handled).isEqualTo(numbers("route", 0, 600 + further, 1));
		assertCompleted(order, 600);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void replayOfOneTopicTakesOnlyItsOwnRoom(boolean erased) {
		deploy(running("route", "a/#"), paused("slow", "b"));
		for (int from = 0; from < 600; from += 40) {
			publishNumbers(from, from + 40);
			publish("a/rare", "rare" + from);
		}
		pause("route");
		replay(selection("route", "a/rare").since(Instant.EPOCH));
		int further = fill(600);
		assertThat(further).isGreaterThan(700);
		if (erased) {
			discard("slow", "a/rare");
			pass(Duration.ofSeconds(5));
		}
		this.handled.clear();
		resume("route");
		assertThat(this.handled).hasSize(further + (erased ? 0 : 15));
	}

	@Test
	void replayThatLacksRoomIsRefused() {
		deploy(running("route", "a/#"), paused("slow", "a/#"));
		publishNumbers(0, 800);
		CompletableFuture<BacklogOrder> started = control().replay(control().plan(all("route")));
		settle();
		assertThat(started.exceptionNow()).hasMessageContaining("lack room");
		publishNumbers(800, 801);
		assertThat(this.handled).isEqualTo(numbers("route", 0, 801, 1));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void retentionThatIsCutShortIsReportedWithTheSizeThatItNeeds(CapturedOutput log) {
		this.retention = Duration.ofMinutes(10);
		deploy(running("route", "a/#"));
		// About 20 KB a second are 12 MB in the retention, which may fill 70 %.
		for (int from = 0; from < 1000; from += 20) {
			publishNumbers(from, from + 20);
			pass(Duration.ofSeconds(1));
			if (from == 500) {
				assertThat(this.degradations.has(ProblemKind.RETENTION_SHORT, "")).isFalse();
			}
		}
		assertThat(this.degradations.current()).isEmpty();
		assertThat(this.degradations.has(ProblemKind.RETENTION_SHORT, "")).isTrue();
		assertThat(log.getAll()).containsPattern("inbox.max-size=1[6-9]MB");
		pass(Duration.ofMinutes(10));
		assertThat(this.degradations.has(ProblemKind.RETENTION_SHORT, "")).isFalse();
	}

	/** Publishes until the inbox reports a problem, and returns how many messages. */
	private int fill(int from) {
		int next = from;
		while (this.degradations.current().isEmpty()) {
			publishNumbers(next, next + 4);
			pass(Duration.ofMillis(500));
			next += 4;
		}
		return next - from;
	}

	@Test
	void largeBacklogThatHasExpiredStaysOutOfReplays() {
		deploy(paused("route", "a/#"), paused("slow", "a/#"));
		for (int i = 0; i < 5000; i++) {
			receive("a/1", "", Duration.ofSeconds(5));
			work();
		}
		pass(Duration.ofSeconds(6));
		resume("route");
		pass(Duration.ofMinutes(3));
		deploy(running("route", "a/#"), paused("slow", "a/#"));
		assertThat(replayable(all("route"))).isZero();
		assertThat(this.handled).isEmpty();
	}

	@Test
	void discardFreesTheRoomOfAFullInbox() {
		deploy(paused("route", "a/#"));
		fill(0);
		discard("route", null);
		pass(Duration.ofSeconds(2));
		assertThat(this.degradations.current()).isEmpty();
		assertThat(fill(0)).isGreaterThan(700);
	}

	@Test
	void keptMessagesGiveWayToOtherFilesOnTheVolume() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 500);
		settle();
		this.disk.faults().fillUp();
		settle();
		publishNumbers(500, 504);
		assertThat(this.handled).hasSize(504);
		assertThat(this.router.inbox().bytes()).isLessThan(300_000);
	}

	@Test
	void switchingTheRetentionOffFreesItsRoom() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 300);
		stop();
		assertThat(Inbox.hasSegments(inbox())).as("may have a backlog").isFalse();
		assertThat(Inbox.needsOpening(inbox())).isTrue();
		this.retention = null;
		deploy(running("route", "a/#"));
		assertThat(segments()).isEmpty();
		assertThatIllegalStateException().isThrownBy(() -> control().plan(all("route")))
			.withMessageContaining("inbox.retention");
	}

	@Test
	void runningReplayEndsBeforeTheRetentionIsOff() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 300);
		deploy(paused("route", "a/#"));
		replay(all("route"));
		stop();
		assertThat(Inbox.hasSegments(inbox())).as("may have a backlog").isTrue();
		this.handled.clear();
		this.retention = null;
		deploy(running("route", "a/#"));
		settle();
		assertThat(this.handled).isEqualTo(numbers("route", 0, 300, 1));
		assertThat(segments()).isEmpty();
	}

	@Test
	void smallSegmentsOfManyStartsAreJoined() {
		for (int number = 0; number < 40; number++) {
			deploy(running("route", "a/#"));
			publishNumbers(number, number + 1);
		}
		assertThat(segments()).hasSizeLessThan(12);
		assertThat(replayed("route")).isEqualTo(numbers("route", 0, 40, 1));
	}

}
