package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.store.Releases;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** Tests opening inboxes that earlier releases left behind when they were killed. */
@ParameterizedClass
@MethodSource("releases")
class ReleasedBacklogTests extends BacklogFixture {

	@Parameter
	String release;

	@Test
	void journalTellsOfTheThirdCrashWithOneMessage() throws IOException {
		HeldDeadLetters letters = new HeldDeadLetters();
		this.deadLetters = letters;
		restore("inbox-crashed");
		deploy(running("route", "a/#"));
		assertThat(this.handled).containsExactly("route:behind");
		assertThat(letters.records)
			.extracting((letter) -> letter.metadata().topic(), (letter) -> letter.metadata().code())
			.containsExactly(tuple("a/fatal", DeadLetterCode.PROCESS_CRASHED));
	}

	@Test
	void storedDiscardAndMoveAreCarriedOut() throws IOException {
		restore("inbox-orders");
		deploy(running("route", "a/#"), running("new", "b/+"));
		assertThat(this.handled).containsExactlyInAnyOrder("route:kept", "route:later", "new:moved");
		assertThat(control().orders()).extracting(BacklogOrder::action)
			.containsExactly(BacklogOrder.Action.DISCARD, BacklogOrder.Action.DISCARD, BacklogOrder.Action.MOVE);
		control().orders().forEach((order) -> assertCompleted(order, 1));
	}

	static Stream<String> releases() {
		return Releases.since("c798cb40");
	}

	private void restore(String fixture) throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data", this.release, fixture), inbox());
	}

}
