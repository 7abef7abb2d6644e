package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests an inbox on a volume that is smaller than {@code inbox.max-size}. */
@ExtendWith(OutputCaptureExtension.class)
class InboxVolumeTests {

	private static final int VOLUME = 2 << 20;

	private static final Duration TICK = Inbox.CHECKPOINT_INTERVAL;

	private final List<Integer> handled = new ArrayList<>();

	/** The bad messages whose dead letters are not written yet. */
	private final List<InboxEntry> unsettled = new ArrayList<>();

	private PowerLossDisk disk;

	private DiskFaults faults;

	@BeforeEach
	void createVolume(@TempDir Path root) {
		this.disk = new PowerLossDisk(root);
		this.faults = this.disk.faults();
		this.faults.limitTo(VOLUME);
	}

	@Test
	void inboxStopsShortOfTheEndAndDrainsWithDeadLetters() throws IOException {
		SteppedInbox inbox = open();
		inbox.appendAll(0, 3000, 1000, "route");
		inbox.advance(TICK);

		assertThat(inbox.stored).hasSizeBetween(1200, 1600);
		assertThat(this.faults.free()).isGreaterThan(VOLUME / 8);
		assertThat(inbox.problems()).containsExactlyInAnyOrder(Reason.INBOX_FILLING, Reason.INBOX_BLOCKED);
		assertThat(inbox.degradations.current()).allMatch((problem) -> problem.text().contains("volume"));
		assertDrains(inbox, 3000);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void inboxDrainsOnAVolumeThatSomethingElseHasFilled(boolean restart) throws IOException {
		SteppedInbox inbox = open();
		inbox.appendAll(0, 1200, 1000, "route");
		inbox.advance(TICK);
		if (restart) {
			inbox.close();
		}
		this.faults.fillUp();
		inbox = restart ? open() : inbox;
		inbox.appendAll(1200, 1500, 1000, "route");
		assertDrains(inbox, 1500);
	}

	@Test
	void inboxDrainsUnderAQuotaThatTheVolumeDoesNotShow() throws IOException {
		this.faults.limitByQuotaTo(VOLUME);
		SteppedInbox inbox = open();
		for (int from = 0; from < 3000; from += 500) {
			inbox.appendAll(from, from + 500, 1000, "route");
			inbox.advance(TICK);
		}
		assertThat(inbox.problems()).contains(Reason.INBOX_BLOCKED);
		assertDrains(inbox, 3000);
	}

	@Test
	void stopUsesTheReserveForACheckpointThatHasGrown() {
		SteppedInbox inbox = open();
		inbox.appendAll(0, 1200, 1000, "route");
		inbox.advance(TICK);
		this.faults.fillUp();
		InboxReader reader = inbox.reader("route");
		// Settle every second message. The checkpoint grows, because it lists each
		// unsettled message, and the full volume leaves the journal no room to record
		// this progress.
		for (InboxEntry entry = reader.poll(); entry != null; entry = reader.poll()) {
			if (SteppedInbox.number(entry) % 2 == 0) {
				reader.settle(entry);
			}
			else {
				reader.release(entry);
			}
			inbox.run();
		}
		inbox.close();

		inbox = open();
		assertThat(inbox.drain("route")).hasSize(600).allMatch((number) -> number % 2 == 1);
		inbox.close();
	}

	@Test
	void intakeContinuesWhenTheVolumeGrows() {
		SteppedInbox inbox = open();
		inbox.appendAll(0, 2000, 1000, "route");
		assertThat(inbox.problems()).contains(Reason.INBOX_BLOCKED);
		this.faults.limitTo(4 * VOLUME);
		inbox.advance(TICK);
		assertThat(inbox.stored).hasSize(2000);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@ParameterizedTest
	@ValueSource(longs = { 1 << 20, 1 << 30 })
	void deadLetterPassesTheMessagesThatDoNotFit(long maxSize) {
		SteppedInbox inbox = new SteppedInbox(this.disk.directory(), maxSize, "route");
		inbox.appendAll(0, 2000, 1000, "route");
		int stored = inbox.stored.size();
		List<QueueKey> letters = List.of(QueueKey.of(QueueKey.Kind.DEAD_LETTER, List.of()));
		for (int number = 0; number < 20; number++) {
			InboxEntry entry = inbox.reader("route").poll();
			inbox.append(entry.delivery(), letters, () -> this.handled.add(SteppedInbox.number(entry)));
			inbox.run();
		}
		assertThat(this.handled).isEqualTo(IntStream.range(0, 20).boxed().toList());
		assertThat(inbox.stored).hasSize(stored).hasSizeLessThan(2000);
		assertThat(inbox.problems()).contains(Reason.INBOX_BLOCKED);
		inbox.close();
	}

	@Test
	void startWarnsOnlyOfAVolumeBelowTheMaximumSize(CapturedOutput log) {
		new SteppedInbox(this.disk.directory(), VOLUME / 2, "route").close();
		assertThat(log).doesNotContain("inbox.max-size");
		open().close();
		assertThat(log).contains("has 2 MB, less than gobridge.mqtt.sessions.test.inbox.max-size (1024 MB)");
	}

	@Test
	void commitsDoNotAskForTheUsableSpace() {
		SteppedInbox inbox = open();
		long queries = this.faults.spaceQueries();
		inbox.appendAll(0, 1000, 100, "route");
		assertThat(this.faults.spaceQueries()).isEqualTo(queries);
		inbox.close();
	}

	private SteppedInbox open() {
		return new SteppedInbox(this.disk.directory(), 1 << 30, "route");
	}

	/**
	 * Asserts that the route gets all messages in order. Every fiftieth message fails,
	 * and is settled only once its dead letter is written to the same volume.
	 */
	private void assertDrains(SteppedInbox inbox, int count) throws IOException {
		InboxReader reader = inbox.reader("route");
		try (FileChannel letters = FileChannel.open(this.disk.directory().resolve("letters"), StandardOpenOption.CREATE,
				StandardOpenOption.WRITE)) {
			for (int round = 0; round < 100 && this.handled.size() < count; round++) {
				inbox.advance(TICK);
				this.unsettled.removeIf((entry) -> settleWithLetter(reader, entry, letters));
				handle(inbox, letters);
			}
		}
		assertThat(this.handled).isEqualTo(IntStream.range(0, count).boxed().toList());
		assertThat(this.unsettled).isEmpty();
		inbox.advance(TICK.multipliedBy(3));
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
		assertThat(this.disk.directory().resolve("reserve")).doesNotExist();
	}

	private void handle(SteppedInbox inbox, FileChannel letters) {
		InboxReader reader = inbox.reader("route");
		// Imitate a route that stops at two unsettled messages, so that it gets stuck
		// before it has finished a segment file and freed its space.
		while (this.unsettled.size() < 2) {
			InboxEntry entry = reader.poll();
			if (entry == null) {
				return;
			}
			int number = SteppedInbox.number(entry);
			this.handled.add(number);
			if (number % 50 != 0) {
				reader.settle(entry);
			}
			else if (!settleWithLetter(reader, entry, letters)) {
				this.unsettled.add(entry);
			}
			inbox.run();
		}
	}

	private static boolean settleWithLetter(InboxReader reader, InboxEntry entry, FileChannel letters) {
		try {
			letters.write(ByteBuffer.allocate(4096), letters.size());
		}
		catch (IOException ex) {
			return false;
		}
		reader.settle(entry);
		return true;
	}

}
