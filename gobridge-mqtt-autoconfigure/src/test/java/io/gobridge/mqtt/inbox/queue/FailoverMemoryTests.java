package io.gobridge.mqtt.inbox.queue;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FailoverMemoryTests {

	/**
	 * A message that takes 100 bytes in a buffer, including the overhead of its entry.
	 */
	private static final byte[] MESSAGE = new byte[20];

	/** Memory for 120 messages, of which each of the three buffers is guaranteed 10. */
	private final FailoverMemory memory = new FailoverMemory(12_000);

	private final FailoverBuffer first = open();

	private final FailoverBuffer second = open();

	private final FailoverBuffer third = open();

	@Test
	void aBurstTakesTheRoomOfTheOldestMessagesOfAnySession() {
		store(this.first, 40);
		store(this.second, 40);
		store(this.third, 60);
		assertThat(drain(this.first)).isBetween(19, 20);
		assertThat(drain(this.second)).isEqualTo(40);
		assertThat(drain(this.third)).isEqualTo(60);
	}

	@Test
	void aFloodLeavesAnotherSessionItsFloor() {
		store(this.first, 40);
		store(this.second, 1_000);
		assertThat(drain(this.first)).isEqualTo(10);
		assertThat(drain(this.second)).isBetween(109, 110);
	}

	@Test
	void aSessionThatHasYetToRecoverKeepsAllItsMessages() {
		store(this.first, 115);
		this.first.beginRecovery();
		store(this.second, 1_000);
		assertThat(drain(this.first)).isEqualTo(115);
		assertThat(drain(this.second)).isEqualTo(10);
	}

	@Test
	void theEndOfATenureReturnsItsRoom() {
		store(this.first, 100);
		this.first.close();
		store(this.first, 1);
		store(this.second, 120);
		assertThat(drain(this.second)).isEqualTo(120);
	}

	private FailoverBuffer open() {
		FailoverBuffer buffer = new FailoverBuffer("test", this.memory, Losses.unobserved(), new SteppedClock());
		buffer.opened(null, new QueueTable().history(), 1);
		return buffer;
	}

	private static void store(FailoverBuffer buffer, int messages) {
		IntStream.rangeClosed(1, messages).forEach((sequence) -> buffer.stored(sequence, 0, List.of(), MESSAGE));
	}

	private static int drain(FailoverBuffer buffer) {
		int messages = 0;
		while (buffer.evictOldest(0)) {
			messages++;
		}
		return messages;
	}

}
