package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class InboxFairnessTests {

	private static final int MESSAGES = 40;

	private final Queue<Runnable> thread = new ArrayDeque<>();

	@Test
	void inboxGivesUpItsThreadBetweenTwoSyncs(@TempDir Path directory) {
		SteppedInbox busy = new SteppedInbox(directory, 1 << 30, this.thread::add, new String[] { "route" });
		for (int number = 0; number < MESSAGES; number++) {
			busy.append(number, 500_000, "route");
		}
		List<Integer> storedMeanwhile = new ArrayList<>();
		this.thread.add(() -> storedMeanwhile.addAll(busy.stored));
		work();
		busy.inbox.close();
		work();
		assertThat(storedMeanwhile).hasSizeLessThan(MESSAGES);
		assertThat(busy.stored).hasSize(MESSAGES);
	}

	private void work() {
		while (!this.thread.isEmpty()) {
			this.thread.remove().run();
		}
	}

}
