package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.runtime.MemoryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class InboxReaderTests {

	/** The memory that one entry counts for, in bytes. */
	private static final int WEIGHT = 1000;

	private final QueueProgress queue = new QueueProgress(1, QueueFixture.route("route"), 0);

	private final MemoryBudget.Share memory = MemoryBudget.fixed(1000 * WEIGHT).newShare();

	private final AtomicInteger refills = new AtomicInteger();

	private final List<InboxEntry> settled = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "1, 64", "100, 300" })
	void readsAheadThreeWindowsAndAtLeast64(int window, int expected) {
		assertThat(fill(reader(window))).isEqualTo(expected);
	}

	@Test
	void asksForMoreOnceHalfIsTaken() {
		InboxReader reader = reader(1);
		fill(reader);
		for (int i = 0; i < 31; i++) {
			reader.poll();
		}
		assertThat(this.refills).hasValue(0);
		assertThat(reader.needsFill()).isFalse();
		reader.poll();
		assertThat(this.refills).hasValue(1);
		assertThat(reader.needsFill()).isTrue();
	}

	@Test
	void takesAsMuchMemoryAsItLeavesToTheOthers() {
		this.memory.add(this.memory.free() - 16 * WEIGHT);
		assertThat(List.of(fill(reader(1)), fill(reader(1)), fill(reader(1)))).containsExactly(8, 4, 2);
	}

	@Test
	void withoutMemoryAReaderGetsOneMessageAtATime() {
		this.memory.add(this.memory.free());
		InboxReader reader = reader(1);
		assertThat(fill(reader)).isOne();
		InboxEntry entry = reader.poll();
		assertThat(reader.isStarved()).isTrue();

		reader.settle(entry);
		assertThat(this.settled).containsExactly(entry);
		assertThat(this.refills).hasValue(1);
		assertThat(reader.isStarved()).isFalse();
	}

	@Test
	void memoryOfEachEntryIsReturnedOnce() {
		InboxReader reader = reader(1);
		fill(reader);
		InboxEntry entry = reader.poll();
		reader.release(entry);
		assertThat(this.settled).isEmpty();
		reader.settle(entry);
		reader.detach();
		assertThat(this.memory.free()).isEqualTo(1000 * WEIGHT);
	}

	private InboxReader reader(int window) {
		InboxReader.Callbacks callbacks = new InboxReader.Callbacks(this.refills::incrementAndGet, this.settled::add,
				InboxReader::detach);
		InboxReader reader = new InboxReader(callbacks, this.queue.key(), window, this.memory, () -> {
		});
		reader.held = false;
		reader.behind = true;
		return reader;
	}

	private int fill(InboxReader reader) {
		int count = 0;
		for (; reader.hasRoom(); count++) {
			reader.add(this.queue.handOut(QueueFixture.record(this.queue.readPosition()),
					QueueFixture.message("", WEIGHT - 512)));
		}
		return count;
	}

}
