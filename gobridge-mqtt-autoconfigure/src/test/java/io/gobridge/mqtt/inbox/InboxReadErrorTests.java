package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.store.DiskFaults;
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

/**
 * Tests read errors of the disk wherever the inbox reads: for a route, at the start, and
 * when it rewrites or imports files.
 */
class InboxReadErrorTests {

	private static final long MAX_SIZE = 4 << 20;

	private static final int MESSAGES = 400;

	private static final String FIRST = "0000000000000000001.inbox";

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private Path root;

	private Path directory;

	private DiskFaults faults;

	@BeforeEach
	void createDisk(@TempDir Path root) {
		PowerLossDisk disk = new PowerLossDisk(root);
		this.root = root;
		this.directory = disk.directory().resolve("inbox");
		this.faults = disk.faults();
	}

	@Test
	void readerWaitsHalfAMinuteAndThenGetsTheRest() throws IOException {
		leaveBacklog("route");
		byte[] original = Files.readAllBytes(real(FIRST));
		this.faults.failReads(real(FIRST), 102_400, 4096);
		SteppedInbox inbox = open("route");
		List<Integer> read = inbox.drain("route");
		inbox.advance(PATIENCE.minusSeconds(1));
		assertThat(inbox.drain("route")).isEmpty();
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_BLOCKED);

		inbox.advance(Duration.ofSeconds(2));
		read.addAll(inbox.drain("route"));
		assertOnlyTheRangeIsLost(inbox, read);
		System.arraycopy(new byte[4096], 0, original, 102_400, 4096);
		assertThat(real(FIRST + ".damaged")).hasBinaryContent(original);
	}

	@Test
	void failuresWithAGapDoNotAddUp() {
		leaveBacklog("route");
		this.faults.failReads(real(FIRST), 200_000, 4096);
		SteppedInbox inbox = open("route");
		List<Integer> read = inbox.drain("route");
		inbox.advance(PATIENCE.minusSeconds(5));
		this.faults.failEverything();
		inbox.advance(PATIENCE);
		this.faults.heal();
		this.faults.failReads(real(FIRST), 200_000, 4096);
		inbox.advance(PATIENCE.minusSeconds(5));
		this.faults.heal();
		inbox.advance(Duration.ofSeconds(1));
		read.addAll(inbox.drain("route"));
		assertNothingIsLost(inbox, read);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void volumeThatFailsAsAWholeIsWaitedFor(boolean onlyReads) {
		leaveBacklog("route");
		SteppedInbox inbox = open("route");
		if (onlyReads) {
			this.faults.failAllReads();
		}
		else {
			this.faults.failEverything();
		}
		inbox.advance(Duration.ofMinutes(2));
		assertThat(inbox.problems()).containsOnly(Reason.INBOX_BLOCKED);
		this.faults.heal();
		inbox.advance(Duration.ofSeconds(1));
		assertNothingIsLost(inbox, inbox.drain("route"));
	}

	@Test
	void aLateRouteGetsTheReadableMessages() {
		leaveBacklog("late");
		this.faults.failReads(real(FIRST), 100_000, 4096);
		SteppedInbox inbox = open("late");
		inbox.advance(PATIENCE.plusSeconds(2));
		assertOnlyTheRangeIsLost(inbox, inbox.drain("late"));
	}

	@Test
	void compactionKeepsTheReadableMessages() {
		SteppedInbox inbox = open("route");
		inbox.appendAll(0, MESSAGES, 1000, "route");
		InboxEntry waiting = inbox.reader("route").poll();
		inbox.drain("route");
		this.faults.failReads(real(FIRST), 100_000, 4096);
		inbox.advance(PATIENCE.plusSeconds(3));
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		assertThat(inbox.inbox.bytes()).isLessThan(2000);
		inbox.close();

		SteppedInbox again = open("route");
		assertThat(again.drain("route")).containsExactly(SteppedInbox.number(waiting));
		again.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "middle", "end" })
	void startAfterACrashTakesUnreadableBytesForDamageAndNotForATornWrite(String where) throws IOException {
		SteppedInbox before = new SteppedInbox(this.root.resolve("running"), 4 * MAX_SIZE, "route");
		before.appendAll(0, MESSAGES, 1000, "route");
		FileSystemUtils.copyRecursively(this.root.resolve("running"), this.root.resolve("inbox"));
		before.close();
		this.faults.failReads(real(FIRST), where.equals("end") ? Files.size(real(FIRST)) - 4096 : 100_000, 4096);

		SteppedInbox inbox = open("route");
		assertThat(inbox.slept).isEqualTo(PATIENCE);
		assertOnlyTheRangeIsLost(inbox, inbox.drain("route"));
	}

	@Test
	void startGetsPastAnUnreadablePreamble() {
		leaveBacklog("route");
		this.faults.failReads(real(FIRST), 0, 4096);
		SteppedInbox inbox = open("route");
		assertOnlyTheRangeIsLost(inbox, inbox.drain("route"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "progress-0", "progress-1" })
	void oneReadableCheckpointIsEnough(String unreadable) {
		leaveBacklog("route");
		this.faults.failReads(real(unreadable), 0, 4096);
		SteppedInbox inbox = open("route");
		assertNothingIsLost(inbox, inbox.drain("route"));
	}

	@Test
	void startOnAVolumeThatFailsChangesNothing() {
		leaveBacklog("route");
		this.faults.failAllReads();
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> open("route"));
		this.faults.heal();
		SteppedInbox inbox = open("route");
		assertNothingIsLost(inbox, inbox.drain("route"));
	}

	@Test
	void importMovesTheReadableMessages() {
		leaveBacklog("route");
		this.faults.failReads(real(FIRST), 100_000, 4096);
		Path target = this.directory.resolveSibling("target");
		try (ClosedInbox from = closed(this.directory); ClosedInbox to = closed(target)) {
			from.moveTo(to);
		}
		this.directory = target;
		SteppedInbox inbox = open("route");
		assertOnlyTheRangeIsLost(inbox, inbox.drain("route"));
	}

	@Test
	void damagedFileIsKeptWithoutRoomForACopy() {
		leaveBacklog("route");
		SteppedInbox inbox = open("route");
		this.faults.failReads(real(FIRST), 100_000, 4096);
		this.faults.limitTo(8 << 20);
		this.faults.fillUp();
		this.faults.limitTo((8 << 20) + 300_000);
		List<Integer> read = inbox.drain("route");
		inbox.advance(PATIENCE.plusSeconds(2));
		read.addAll(inbox.drain("route"));
		assertThat(real(FIRST + ".damaged").toFile().length()).isGreaterThan(250_000);
		assertThat(real(FIRST + ".2.damaged")).doesNotExist();
		assertOnlyTheRangeIsLost(inbox, read);
	}

	private void leaveBacklog(String route) {
		SteppedInbox inbox = open("route");
		inbox.appendAll(0, MESSAGES, 1000, route);
		inbox.close();
	}

	private SteppedInbox open(String route) {
		return new SteppedInbox(this.directory, MAX_SIZE, route);
	}

	private static ClosedInbox closed(Path directory) {
		return new ClosedInbox(KeyPrefix.ofConfigured("test"),
				new InboxSettings("test", directory, MAX_SIZE, 0, (time) -> {
				}));
	}

	private Path real(String name) {
		return this.root.resolve("inbox").resolve(name);
	}

	/**
	 * Asserts that the damage is reported, and that only the 4 to 15 messages around the
	 * unreadable bytes are lost. Those bytes touch at most two frames (writes) of ten
	 * messages each.
	 */
	private static void assertOnlyTheRangeIsLost(SteppedInbox inbox, List<Integer> read) {
		assertThat(read).hasSizeBetween(MESSAGES - 15, MESSAGES - 4).isSorted().doesNotHaveDuplicates();
		inbox.advance(Duration.ofSeconds(2));
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	private static void assertNothingIsLost(SteppedInbox inbox, List<Integer> read) {
		assertThat(read).isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

}
