package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests opening an inbox on a faulty or full disk, after a killed process or an upgrade.
 */
class InboxStartFaultTests {

	private static final long MAX_SIZE = 16 << 20;

	private static final Duration TICK = Inbox.CHECKPOINT_INTERVAL;

	@TempDir
	Path running;

	@TempDir
	Path copy;

	private PowerLossDisk disk;

	@BeforeEach
	void createDisk() {
		this.disk = new PowerLossDisk(this.copy);
	}

	@Test
	void unreadableBytesBeyondTheProgressNeitherDelayTheStartNorRepeatWork() throws IOException {
		SteppedInbox killed = new SteppedInbox(this.running, MAX_SIZE, "a");
		killed.appendAll(0, 500, 1000, "a");
		killed.advance(TICK);
		settle(killed, "a", 5);
		killed.inbox.journal().called(killed.reader("a").poll(), false);
		kill(killed);
		this.disk.faults().failReads(files(".inbox").get(0), 400_000, 4096);

		SteppedInbox inbox = open("a");
		assertThat(inbox.slept).isZero();
		assertThat(SteppedInbox.number(inbox.reader("a").poll())).isEqualTo(5);
		inbox.close();
	}

	@Test
	void unreadableBytesRepeatOnlyTheWorkOfTheirRoutes() throws IOException {
		SteppedInbox killed = new SteppedInbox(this.running, 1 << 20, "a", "b");
		killed.appendAll(0, 70, 1000, "a");
		killed.appendAll(70, 80, 1000, "b");
		killed.advance(TICK);
		settle(killed, "a", 5);
		settle(killed, "b", 5);
		kill(killed);
		assertThat(files(".inbox")).hasSize(2);
		this.disk.faults().failReads(files(".inbox").get(0), 1024, 512);

		SteppedInbox inbox = open("a", "b");
		assertThat(inbox.slept).isZero();
		assertThat(inbox.drain("b")).containsExactly(75, 76, 77, 78, 79);
		this.disk.faults().heal();
		inbox.advance(TICK);
		assertThat(inbox.drain("a")).isEqualTo(IntStream.range(0, 70).boxed().toList());
		inbox.close();
	}

	@Test
	void unreadableJournalOnlyRepeatsWork() throws IOException {
		SteppedInbox killed = new SteppedInbox(this.running, MAX_SIZE, "a");
		killed.appendAll(0, 3, 10, "a");
		settle(killed, "a", 2);
		kill(killed);
		this.disk.faults().failReads(files("journal").get(0), 0, 512);

		SteppedInbox inbox = open("a");
		assertThat(inbox.drain("a")).containsExactly(0, 1, 2);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void progressOfASweepThatNoCheckpointKnowsSurvivesAKill() throws IOException {
		SteppedInbox killed = new SteppedInbox(this.running, MAX_SIZE, "a");
		killed.appendAll(0, 5, 10, "late");
		killed.advance(TICK);
		killed.register("late");
		killed.run();
		settle(killed, "late", 2);
		kill(killed);

		SteppedInbox inbox = open("late");
		assertThat(inbox.drain("late")).containsExactly(2, 3, 4);
		inbox.close();
	}

	@Test
	void checkpointsOfFormat1AreOverwrittenOnAVolumeWithoutAFreeByte() throws IOException {
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/21927824/inbox/default"), this.copy);
		this.disk.faults().limitTo(MAX_SIZE);
		this.disk.faults().fillUp();

		SteppedInbox inbox = open();
		List<Long> backlogs = inbox.inbox.backlogs().stream().map(QueueBacklog::messages).toList();
		assertThat(inbox.problems()).doesNotContain(Reason.INBOX_DAMAGED);
		inbox.close();
		assertThat(files("progress-")).map((file) -> ByteBuffer.wrap(Files.readAllBytes(file)).getInt(8))
			.containsExactly(2, 2);
		inbox = open();
		assertThat(inbox.inbox.backlogs()).map(QueueBacklog::messages).isNotEmpty().isEqualTo(backlogs);
		inbox.close();
	}

	private SteppedInbox open(String... routes) {
		SteppedInbox inbox = new SteppedInbox(this.disk.directory(), MAX_SIZE, routes);
		inbox.run();
		return inbox;
	}

	private static void settle(SteppedInbox inbox, String route, int count) {
		Stream.generate(inbox.reader(route)::poll).limit(count).forEach(inbox.reader(route)::settle);
	}

	private void kill(SteppedInbox inbox) throws IOException {
		inbox.inbox.journal().flush();
		FileSystemUtils.copyRecursively(this.running, this.copy);
		inbox.close();
	}

	private List<Path> files(String part) throws IOException {
		try (Stream<Path> files = Files.list(this.copy)) {
			return files.filter((file) -> file.getFileName().toString().contains(part)).sorted().toList();
		}
	}

}
