package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests an inbox whose directory cannot be synced, or whose files are deleted while in
 * use. A message counts as stored only if a restart would find its file.
 */
class InboxDirectoryTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	@TempDir
	Path root;

	private PowerLossDisk disk;

	private SteppedInbox inbox;

	@BeforeEach
	void open() {
		this.disk = new PowerLossDisk(this.root);
		this.inbox = new SteppedInbox(this.disk.directory(), 1 << 20, "route");
	}

	@Test
	void failedSyncOfTheDirectoryIsAFailedWrite() {
		this.disk.faults().failDirectorySyncs("Input/output error");
		this.inbox.appendAll(0, 5, 10, "route");
		this.inbox.advance(SECOND.multipliedBy(5));
		assertThat(this.inbox.stored).isEmpty();
		assertThat(this.inbox.problems()).containsOnly(Reason.INBOX_BLOCKED);
		assertThat(Inbox.hasSegments(this.root)).isFalse();

		this.disk.faults().heal();
		this.inbox.advance(SECOND);
		assertDrains("route", 5);
	}

	@ParameterizedTest
	@ValueSource(strings = { "Invalid argument", "Operation not supported" })
	void fileSystemThatCannotSyncDirectoriesIsNoFailure(String error) {
		this.disk.faults().failDirectorySyncs(error);
		this.inbox.appendAll(0, 5, 10, "route");
		assertDrains("route", 5);
	}

	@Test
	void rewriteWhoseRenameIsNotDurableLosesNothingAndDeletesNothing() {
		this.inbox.appendAll(0, 20, 10, "late");
		this.inbox.advance(SECOND);
		this.disk.faults().failDirectorySyncs("Input/output error");
		this.inbox.register("late");
		this.inbox.run();
		assertThat(this.inbox.drain("late")).hasSize(20);
		this.inbox.advance(SECOND);
		assertThat(this.inbox.problems()).containsOnly(Reason.INBOX_BLOCKED);
		assertThat(Inbox.hasSegments(this.root)).isTrue();

		this.disk.faults().heal();
		this.inbox.advance(SECOND);
		assertDrains("late", 0);
	}

	@Test
	void segmentThatIsDeletedWhileInUseIsReportedAndNotAppendedTo() throws IOException {
		this.inbox.appendAll(0, 5, 10, "route");
		// Move the file instead of deleting it, because under Wine a deleted file keeps
		// its name while it is open.
		Files.move(this.root.resolve("0000000000000000001.inbox"), this.root.resolve("gone"));
		this.inbox.advance(SECOND);
		assertThat(this.inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		this.inbox.appendAll(5, 7, 10, "route");
		this.inbox.close();

		SteppedInbox again = new SteppedInbox(this.root, 1 << 20, "route");
		assertThat(again.drain("route")).isEqualTo(List.of(5, 6));
		again.close();
	}

	@Test
	void finishedSegmentThatIsDeletedWhileInUseIsNoDamage() throws IOException {
		this.inbox.appendAll(0, 5, 10, "route");
		assertThat(this.inbox.drain("route")).hasSize(5);
		Files.delete(this.root.resolve("0000000000000000001.inbox"));
		this.inbox.advance(SECOND);
		this.inbox.appendAll(0, 2, 10, "route");
		this.inbox.advance(SECOND);
		assertDrains("route", 2);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void directoryThatIsDeletedWhileIdleTakesNoMessage(boolean lockedByAnother) throws IOException {
		this.inbox.appendAll(0, 5, 10, "route");
		this.inbox.drain("route");
		this.inbox.advance(SECOND.multipliedBy(5));
		List<Path> files = removeFiles(lockedByAnother);
		this.inbox.appendAll(5, 7, 10, "route");
		assertGoneAndUntouched(files);
	}

	@Test
	void directoryThatIsDeletedWithABacklogIsReportedWithoutAFurtherMessage() throws IOException {
		this.inbox.appendAll(0, 5, 10, "route");
		assertGoneAndUntouched(removeFiles(true));
	}

	@Test
	void commitsBetweenTwoCheckpointsDoNotLookAtTheDirectory() throws IOException {
		this.inbox.appendAll(0, 5, 10, "route");
		removeFiles(false);
		this.inbox.appendAll(5, 7, 10, "route");
		assertThat(this.inbox.problems()).isEmpty();
		this.inbox.advance(Inbox.CHECKPOINT_INTERVAL);
		assertThat(this.inbox.problems()).containsExactly(Reason.INBOX_BLOCKED);
		this.inbox.close();
	}

	/**
	 * Removes the inbox's files, and returns what the directory then contains. The files
	 * are moved, because on Windows a deleted file may keep its name while it is open.
	 */
	private List<Path> removeFiles(boolean lockedByAnother) throws IOException {
		List<Path> files = listFiles();
		Path bin = Files.createDirectory(this.root.resolve("bin"));
		for (Path file : files) {
			Files.move(file, bin.resolve(file.getFileName()));
		}
		if (lockedByAnother) {
			Files.createFile(this.root.resolve("gobridge.lock"));
		}
		return listFiles();
	}

	private List<Path> listFiles() throws IOException {
		try (Stream<Path> files = Files.list(this.root)) {
			return files.sorted().toList();
		}
	}

	private void assertGoneAndUntouched(List<Path> files) throws IOException {
		this.inbox.advance(SECOND.multipliedBy(5));
		assertThat(this.inbox.stored).hasSize(5);
		assertThat(this.inbox.degradations.current()).singleElement().satisfies((problem) -> {
			assertThat(problem.problem()).contains("is gone");
			assertThat(problem.remedy()).contains("Restart the application");
		});
		this.inbox.drain("route");
		this.inbox.close();
		assertThat(listFiles()).isEqualTo(files);
	}

	private void assertDrains(String route, int count) {
		assertThat(this.inbox.drain(route)).isEqualTo(IntStream.range(0, count).boxed().toList());
		assertThat(this.inbox.problems()).isEmpty();
		this.inbox.close();
	}

}
