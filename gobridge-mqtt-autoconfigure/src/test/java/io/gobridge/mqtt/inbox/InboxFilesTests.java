package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What an inbox does with its disk: space, a full disk, a torn tail and damage. */
class InboxFilesTests {

	private static final long MAX_SIZE = 1 << 20;

	private static final Duration TICK = Inbox.CHECKPOINT_INTERVAL;

	@TempDir
	Path root;

	private Path directory;

	@BeforeEach
	void createDirectory() throws IOException {
		this.directory = Files.createDirectory(this.root.resolve("inbox"));
	}

	@Test
	void fewWaitingMessagesDoNotPinTheTrafficAroundThem() throws IOException {
		SteppedInbox inbox = open("busy", "paused");
		List<Integer> waiting = new ArrayList<>();
		for (int number = 0; number < 5000; number++) {
			boolean waits = number % 50 == 0;
			inbox.append(number, 1000, waits ? "paused" : "busy");
			if (waits) {
				waiting.add(number);
				inbox.drain("busy");
				inbox.advance(TICK.dividedBy(5));
			}
		}
		inbox.drain("busy");
		inbox.advance(TICK.multipliedBy(10));

		assertThat(inbox.stored).hasSize(5000);
		assertThat(inbox.problems()).isEmpty();
		assertThat(segments().stream().mapToLong((file) -> file.toFile().length()).sum()).isEqualTo(inbox.inbox.bytes())
			.isLessThan(250_000);
		assertThat(inbox.drain("paused")).isEqualTo(waiting);
		inbox.close();
		assertThat(segments()).isEmpty();
	}

	@Test
	void unsettledMessageDoesNotPinWhatItsRouteHasFinishedSince() {
		SteppedInbox inbox = open("route");
		inbox.append(0, 10, "route");
		inbox.run();
		assertThat(inbox.reader("route").poll()).isNotNull();
		for (int number = 1; number < 3000; number++) {
			inbox.append(number, 1000, "route");
			if (number % 100 == 0) {
				inbox.drain("route");
				inbox.advance(TICK);
			}
		}
		inbox.drain("route");
		inbox.close();

		assertThat(inbox.stored).hasSize(3000);
		SteppedInbox again = open("route");
		assertThat(again.drain("route")).containsExactly(0);
		again.close();
	}

	@Test
	void fullInboxStopsAcknowledgingAndRecoversAsItDrains() {
		SteppedInbox inbox = open("route");
		append(inbox, 0, 850);
		inbox.advance(TICK);
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_FILLING);
		append(inbox, 850, 1200);
		inbox.advance(TICK);
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_FILLING, Reason.INBOX_BLOCKED);
		assertThat(inbox.stored).hasSizeBetween(900, 1024);

		List<Integer> read = inbox.drain("route");
		inbox.advance(TICK.multipliedBy(2));
		read.addAll(inbox.drain("route"));
		inbox.advance(TICK);

		assertThat(read).isEqualTo(numbers(0, 1200));
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void messageLargerThanTheInboxIsTakenAlone() {
		SteppedInbox inbox = open("route");
		inbox.append(0, 10, "route");
		inbox.append(1, 2 << 20, "route");
		inbox.append(2, 10, "route");
		List<Integer> read = new ArrayList<>();
		for (int round = 0; round < 3; round++) {
			read.addAll(inbox.drain("route"));
			inbox.advance(TICK);
		}
		assertThat(read).containsExactly(0, 1, 2);
		inbox.close();
	}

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

	@ParameterizedTest
	@ValueSource(ints = { 1, 500, 1050, 1110 })
	void tornTailIsCutWithoutAReport(int missing) throws IOException {
		SteppedInbox inbox = open("route");
		append(inbox, 0, 10);
		inbox.advance(TICK);
		append(inbox, 10, 11);
		Path crashed = this.root.resolve("crashed");
		FileSystemUtils.copyRecursively(this.directory, crashed);
		inbox.close();
		this.directory = crashed;
		byte[] bytes = Files.readAllBytes(segments().get(0));
		Files.write(segments().get(0), Arrays.copyOf(bytes, bytes.length - missing));

		SteppedInbox again = open("route");
		append(again, 10, 12);
		assertThat(again.drain("route")).isEqualTo(numbers(0, 12));
		assertThat(again.problems()).isEmpty();
		again.close();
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

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void deletedOrEmptiedSegmentIsReported(boolean deleted) throws IOException {
		leaveBacklog(200);
		Path last = segments().get(segments().size() - 1);
		if (deleted) {
			Files.delete(last);
		}
		else {
			Files.write(last, new byte[0]);
		}

		SteppedInbox inbox = open("route");
		assertThat(inbox.drain("route")).hasSizeBetween(100, 199).isSorted();
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	@Test
	void withoutItsProgressFilesTheBacklogIsStillRead() throws IOException {
		leaveBacklog(200);
		Files.delete(this.directory.resolve("progress-0"));
		Files.delete(this.directory.resolve("progress-1"));

		SteppedInbox inbox = open("route");
		assertThat(inbox.drain("route")).isEqualTo(numbers(0, 200));
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	@Test
	void secondUserOfADirectoryIsRefused() {
		SteppedInbox inbox = open("route");
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> open("route"))
			.withMessageContaining("store.path");
		inbox.close();
	}

	@Test
	void formatOneOpensWhole() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/inbox-1"), this.directory);

		SteppedInbox inbox = open("first", "second", "late");
		inbox.run();
		assertThat(inbox.reader("first").poll().delivery()).usingRecursiveComparison()
			.isEqualTo(new StoredDelivery("first", new byte[] { '<', '0', '>', 0, -1 }, 2, true, true, "text/plain",
					"replies/\u00e4", new byte[] { 1, 2 }, Duration.ofSeconds(60), true,
					UserProperties.empty().and("a", "1").and("a", "2"), List.of(3, 4), "test",
					Instant.ofEpochMilli(1_800_000_000_000L)));
		assertThat(inbox.drain("first")).containsExactly(2);
		assertThat(inbox.drain("second")).containsExactly(1, 2);
		assertThat(inbox.drain("late")).containsExactly(3);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	private SteppedInbox open(String... routes) {
		return new SteppedInbox(this.directory, MAX_SIZE, routes);
	}

	private void leaveBacklog(int messages) {
		SteppedInbox inbox = open("route");
		append(inbox, 0, messages);
		inbox.close();
	}

	private static void append(SteppedInbox inbox, int from, int to) {
		for (int number = from; number < to; number++) {
			inbox.append(number, 1000, "route");
			if (number % 10 == 9) {
				inbox.run();
			}
		}
		inbox.run();
	}

	private static List<Integer> numbers(int from, int to) {
		return IntStream.range(from, to).boxed().toList();
	}

	private List<Path> segments() throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.filter((file) -> file.toString().endsWith(Segment.SUFFIX)).sorted().toList();
		}
	}

}
