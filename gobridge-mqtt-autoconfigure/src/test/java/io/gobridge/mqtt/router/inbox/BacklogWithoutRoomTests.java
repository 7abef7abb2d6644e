package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests discarding and skipping messages when the inbox or its volume is full. */
@Tag("slow")
class BacklogWithoutRoomTests extends BacklogFixture {

	private PowerLossDisk disk;

	@BeforeEach
	void createVolume() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(8 << 20);
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve("inbox");
	}

	@ParameterizedTest
	@ValueSource(strings = { "#", "a/odd" })
	void fullInboxTakesMessagesAgain(String topicFilter) {
		deploy(paused("route", "a/#"));
		int sent = 0;
		while (reported(Reason.INBOX_BLOCKED).isEmpty()) {
			publishNumbers(sent, sent + 4);
			sent += 4;
		}
		BacklogOrder order = discard("route", topicFilter);
		settle();
		assertCompleted(order, order.total());
		assertThat(this.connection.written).hasSize(sent);
		assertThat(this.degradations.current()).isEmpty();
		resume("route");
		assertThat(this.handled).hasSize(sent - (int) order.total()).endsWith("route:" + (sent - 1));
	}

	@ParameterizedTest
	@ValueSource(strings = { "#", "a/odd" })
	void volumeThatSomethingElseHasFilledNeedsNoRoom(String topicFilter) {
		deploy(paused("route", "a/#"), paused("other", "a/#"));
		publishNumbers(0, 200);
		settle();
		this.disk.faults().fillUp();
		BacklogOrder order = discard("route", topicFilter);
		pass(Duration.ofSeconds(3));
		assertCompleted(order, topicFilter.equals("#") ? 200 : 100);
		deploy(running("route", "a/#"), running("other", "a/#"));
		assertThat(handledBy("route")).isEqualTo(numbers("route", 0, topicFilter.equals("#") ? 0 : 200, 2));
		assertThat(handledBy("other")).isEqualTo(numbers("other", 0, 200, 1));
	}

	@Test
	void skipNeedsNoRoomToRewriteAFile() {
		this.deadLetters = new HeldDeadLetters();
		deploy(paused("route", "a/#"));
		publishNumbers(0, 200);
		settle();
		this.disk.faults().fillUp();
		CompletableFuture<SkipResult> skip = this.router.skip("route", 100);
		pass(Duration.ofSeconds(12));
		assertThat(skip).isCompletedWithValueMatching(SkipResult.Skipped.class::isInstance);
		deploy(running("route", "a/#"));
		List<String> others = new ArrayList<>(numbers("route", 0, 200, 1));
		others.remove("route:99");
		assertThat(this.handled).isEqualTo(others);
	}

	@Test
	void orderThatCannotBeStoredChangesNothing() {
		deploy(paused("route", "a/#"));
		publishNumbers(0, 50);
		BacklogCount count = count(selection("route", null));
		this.disk.faults().failEverything();
		BacklogOrder order = control().discard(count);
		work();
		assertThat(order.stored()).isCompletedExceptionally();
		this.disk.faults().heal();
		settle();
		deploy(running("route", "a/#"));
		assertThat(control().orders()).isEmpty();
		assertThat(this.handled).hasSize(50);
	}

}
