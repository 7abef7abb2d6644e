package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs {@link InboxFilesContract} on a disk, and adds tests for a full disk and corrupted
 * bytes.
 */
class InboxFilesTests extends InboxFilesContract {

	@Test
	void fullDiskStopsAcknowledgingKeepsDrainingAndRecovers() throws IOException {
		PowerLossDisk disk = new PowerLossDisk(this.directory, () -> {
		});
		SteppedInbox inbox = new SteppedInbox(disk.directory(), MAX_SIZE, "route");
		append(inbox, 0, 300);
		inbox.advance(TICK);
		disk.setFull(true);
		append(inbox, 300, 320);

		assertThat(inbox.stored).hasSize(300);
		assertThat(inbox.degradations.current()).singleElement()
			.satisfies((problem) -> assertThat(problem.text()).contains("the disk or the quota is full"));
		assertThat(inbox.drain("route")).isEqualTo(numbers(0, 300));
		inbox.advance(TICK);
		assertThat(segments()).isEmpty();

		disk.setFull(false);
		inbox.advance(TICK);
		assertThat(inbox.drain("route")).isEqualTo(numbers(300, 320));
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void routesDrainOnAFullDiskAlthoughWaitingMessagesCannotBeMoved() {
		SteppedInbox before = open("route");
		before.append(0, 10_000, "late");
		append(before, 1, 100);
		before.close();
		PowerLossDisk disk = new PowerLossDisk(this.directory, () -> {
		});
		disk.setFull(true);

		SteppedInbox inbox = new SteppedInbox(disk.directory(), MAX_SIZE, "route", "late");
		assertThat(inbox.drain("route")).isEqualTo(numbers(1, 100));
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_BLOCKED);
		disk.setFull(false);
		inbox.advance(TICK);
		assertThat(inbox.drain("late")).containsExactly(0);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void changedByteInAMessageCostsThatMessageAndIsReportedUntilTheFileIsMovedAway() throws IOException {
		leaveBacklog(200);
		Path segment = segments().get(1);
		byte[] bytes = Files.readAllBytes(segment);
		int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("<100>");
		bytes[at + 50] ^= 1;
		Files.write(segment, bytes);

		SteppedInbox inbox = open("route");
		assertThat(inbox.drain("route")).isEqualTo(numbers(0, 200).stream().filter((number) -> number != 100).toList());
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();

		SteppedInbox again = open("route");
		assertThat(again.problems()).containsExactly(Reason.INBOX_DAMAGED);
		Path kept = segment.resolveSibling(segment.getFileName() + ".damaged");
		assertThat(kept).hasBinaryContent(bytes);
		Files.delete(kept);
		again.advance(TICK);
		assertThat(again.problems()).isEmpty();
		again.close();
	}

	@Test
	void noChangedByteLosesAMessageSilently() throws IOException {
		SteppedInbox inbox = open("route");
		for (int number = 0; number < 3; number++) {
			inbox.append(number, 0, "route");
			inbox.run();
		}
		inbox.close();
		Path original = this.directory;
		for (Path file : List.of(segments().get(0), original.resolve("progress-0"), original.resolve("progress-1"))) {
			byte[] bytes = Files.readAllBytes(file);
			for (int at = 0; at < bytes.length; at += 7) {
				this.directory = Files.createTempDirectory(this.root, "changed");
				FileSystemUtils.copyRecursively(original, this.directory);
				byte[] changed = bytes.clone();
				changed[at] ^= 0x10;
				Files.write(this.directory.resolve(file.getFileName()), changed);

				SteppedInbox damaged = open("route");
				List<Integer> read = damaged.drain("route");
				if (read.size() < 3) {
					assertThat(read).as("%s at %d", file, at).hasSize(2).isSorted();
					assertThat(damaged.problems()).containsExactly(Reason.INBOX_DAMAGED);
				}
				else {
					assertThat(read).containsExactly(0, 1, 2);
				}
				damaged.close();
			}
		}
	}

	@Test
	void secondUserOfADirectoryIsRefused() {
		SteppedInbox inbox = open("route");
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> open("route"))
			.withMessageContaining("store.path");
		inbox.close();
	}

}
