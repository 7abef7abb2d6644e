package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when an inbox deletes the segment file that it is still appending to. */
class BusySegmentTests {

	@TempDir
	Path directory;

	private SteppedInbox inbox;

	private int appended;

	@BeforeEach
	void open() {
		this.inbox = new SteppedInbox(this.directory, 1 << 30, "route");
	}

	@AfterEach
	void close() {
		this.inbox.close();
	}

	@Test
	void busyInboxKeepsItsFinishedSegmentUntilItIsIdle() {
		handleUntilCheckpoint(100);
		List<String> first = segments();
		handleUntilCheckpoint(100);
		assertThat(segments()).hasSize(1).isEqualTo(first);

		this.inbox.advance(Inbox.CHECKPOINT_INTERVAL);

		assertThat(segments()).isEmpty();
		assertThat(this.inbox.inbox.bytes()).isZero();
	}

	@Test
	void fewMessagesDoNotKeepALargeFinishedSegment() {
		handleUntilCheckpoint(100);
		handleUntilCheckpoint(1);
		assertThat(segments()).isEmpty();
	}

	@Test
	void busyInboxKeepsLessThanOneFullSegmentOfFinishedMessages() {
		for (int checkpoint = 0; checkpoint < 10; checkpoint++) {
			handleUntilCheckpoint(1000);
			assertThat(this.inbox.inbox.bytes()).isLessThan(8 << 20);
		}
	}

	@Test
	void stopDeletesTheFinishedSegmentOfABusyInbox() {
		handleUntilCheckpoint(100);
		this.inbox.close();
		assertThat(segments()).isEmpty();
	}

	@Test
	void shortageOfSpaceDeletesTheFinishedSegmentOfABusyInbox(@TempDir Path root) {
		PowerLossDisk disk = new PowerLossDisk(root);
		disk.faults().limitTo(4 << 20);
		this.inbox.close();
		this.inbox = new SteppedInbox(disk.directory(), 1 << 30, "route");
		handleUntilCheckpoint(70);
		List<String> first = segments(root);
		assertThat(first).hasSize(1);

		// One checkpoint notices the shortage, and the next makes room.
		disk.faults().limitTo(512 << 10);
		handleUntilCheckpoint(70);
		handleUntilCheckpoint(70);

		assertThat(segments(root)).doesNotContainAnyElementsOf(first);
	}

	@Test
	void nearlyFullInboxDeletesItsFinishedSegmentAtOnce() {
		this.inbox.close();
		this.inbox = new SteppedInbox(this.directory, 2 << 20, "route", "stuck");
		this.inbox.appendAll(0, 1540, 1000, "stuck");
		this.inbox.close();
		this.inbox = new SteppedInbox(this.directory, 2 << 20, "route", "stuck");
		long backlog = this.inbox.inbox.bytes();

		handleUntilCheckpoint(70);

		assertThat(this.inbox.inbox.bytes()).isEqualTo(backlog);
	}

	private void handleUntilCheckpoint(int kilobytes) {
		this.inbox.appendAll(this.appended, this.appended + kilobytes, 1000, "route");
		this.appended += kilobytes;
		assertThat(this.inbox.drain("route")).hasSize(kilobytes);
		this.inbox.advance(Inbox.CHECKPOINT_INTERVAL);
	}

	private List<String> segments() {
		return segments(this.directory);
	}

	private static List<String> segments(Path directory) {
		return List.of(directory.toFile().list((parent, name) -> name.endsWith(".inbox")));
	}

}
