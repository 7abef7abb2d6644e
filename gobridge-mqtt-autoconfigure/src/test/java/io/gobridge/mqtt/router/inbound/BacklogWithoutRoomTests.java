package io.gobridge.mqtt.router.inbound;

import java.nio.file.Path;
import java.time.Duration;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Discards in an inbox that is full, or whose volume is. */
@Tag("slow")
class BacklogWithoutRoomTests extends BacklogFixture {

	private PowerLossDisk disk;

	@BeforeEach
	void createVolume() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(8 << 20);
	}

	@Override
	Path inbox() {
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
