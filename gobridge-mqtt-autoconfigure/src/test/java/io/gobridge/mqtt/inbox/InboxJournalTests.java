package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.ProgressJournal;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.session.KeyPrefix;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the journal, which records the routes' progress between two checkpoints of the
 * inbox. A test imitates a killed process by copying the directory of the running inbox.
 */
class InboxJournalTests extends OnMedium {

	private static final long MAX_SIZE = 16 << 20;

	private final List<SteppedInbox> opened = new ArrayList<>();

	private Path directory;

	private SteppedInbox inbox;

	@BeforeEach
	void start() {
		open(this.medium.create());
	}

	@AfterEach
	void stop() {
		this.opened.forEach(SteppedInbox::close);
	}

	@Test
	void killRepeatsOnlyWhatWasNotSettledOnEachRoute() throws IOException {
		append(0, 6);
		List<InboxEntry> entries = take("a", 5);
		settle("a", entries.get(0), entries.get(2), entries.get(4));
		settle("b", take("b", 1).get(0));
		open(kill());
		assertThat(this.inbox.inbox.backlogs()).extracting(QueueBacklog::messages).containsExactly(3L, 5L);
		open(kill());
		assertThat(this.inbox.drain("a")).containsExactly(1, 3, 5);
		assertThat(this.inbox.drain("b")).containsExactly(1, 2, 3, 4, 5);
	}

	@Test
	void progressThatOutlivesItsMessageSkipsNoLaterOne() throws IOException {
		append(0, 1);
		long length = Files.size(files(".inbox").get(0));
		append(1, 3);
		settle("a", take("a", 3).toArray(InboxEntry[]::new));
		this.directory = kill();
		List<Path> journals = files("journal");
		byte[] journal = Files.readAllBytes(journals.get(0));
		try (FileChannel segment = FileChannel.open(files(".inbox").get(0), StandardOpenOption.WRITE)) {
			segment.truncate(length);
		}
		open(this.directory);
		append(3, 6);
		Path again = kill();
		// Restore the old journal, as if its deletion had not reached the disk.
		Files.write(again.resolve(journals.get(0).getFileName()), journal);
		open(again);
		assertThat(this.inbox.drain("a")).containsExactly(3, 4, 5);
	}

	@Test
	void tornOrChangedJournalOnlyRepeatsWork() throws IOException {
		append(0, 3);
		take("a", 3).forEach((entry) -> settle("a", entry));
		Path killed = kill();
		Path name = files("journal").get(0).getFileName();
		byte[] whole = Files.readAllBytes(killed.resolve(name));
		for (int at = 0; at < whole.length; at += 7) {
			this.directory = killed;
			Path copy = kill();
			byte[] changed = whole.clone();
			changed[at] ^= 4;
			Files.write(copy.resolve(name), changed);
			open(copy);
			assertThat(this.inbox.drain("a")).isIn(List.of(0, 1, 2), List.of(1, 2), List.of(2));
			assertThat(this.inbox.drain("b")).containsExactly(0, 1, 2);
			assertThat(this.inbox.problems()).isEmpty();
		}
	}

	@Test
	void interruptOfALaneLeavesTheJournalOpen() throws IOException {
		append(0, 3);
		List<InboxEntry> entries = take("a", 2);
		Thread.currentThread().interrupt();
		settle("a", entries.get(0));
		assertThat(Thread.interrupted()).isTrue();
		settle("a", entries.get(1));
		open(kill());
		assertThat(this.inbox.drain("a")).containsExactly(2);
	}

	@Test
	void journalStaysSmallAndRemembersALongCall() throws IOException {
		append(0, 1);
		journal().called(take("a", 1).get(0), true);
		for (int number = 1; number < 20_000; number += 1000) {
			append(number, number + 1000);
			this.inbox.drain("a");
			this.inbox.drain("b");
			this.inbox.advance(Duration.ofSeconds(1));
		}
		assertThat(files("journal")).singleElement().satisfies((file) -> {
			assertThat(file.getFileName().toString()).isNotEqualTo("journal-1");
			assertThat(Files.size(file)).isLessThan(400_000);
		});
		open(kill());
		assertThat(journal().crashes(take("a", 1).get(0))).isOne();
		assertThat(this.inbox.drain("a")).isEmpty();
	}

	@Test
	void crashCountsOnlyAgainstAMessageThatRanAloneAndSurvivesFurtherKills() throws IOException {
		append(0, 3);
		List<InboxEntry> entries = take("a", 3);
		journal().called(entries.get(0), true);
		journal().returned(entries.get(0));
		journal().called(entries.get(1), false);
		journal().called(entries.get(2), true);
		journal().flush();
		open(kill());
		open(kill());
		entries = take("a", 3);
		assertThat(entries).map(journal()::isSuspect).containsExactly(false, true, true);
		assertThat(entries).map(journal()::crashes).containsExactly(0, 0, 1);
		assertThat(take("b", 3)).noneMatch(journal()::isSuspect);
	}

	@Test
	void importTakesOnlyWhatWasNotSettled() throws IOException {
		append(0, 3);
		settle("a", take("a", 2).toArray(InboxEntry[]::new));
		try (ClosedInbox closed = new ClosedInbox(KeyPrefix.ofConfigured("test"),
				new InboxSettings("test", kill(), MAX_SIZE, 1 << 20))) {
			assertThat(closed.backlog()).isEqualTo(4);
		}
	}

	@Test
	void orderlyStopLeavesNoJournal() throws IOException {
		append(0, 1);
		journal().called(take("a", 1).get(0), false);
		this.inbox.close();
		assertThat(files("journal")).isEmpty();
	}

	private ProgressJournal journal() {
		return this.inbox.inbox.journal();
	}

	private void open(Path directory) {
		this.directory = this.medium.reopen(directory);
		this.inbox = new SteppedInbox(this.directory, MAX_SIZE, "a", "b");
		this.opened.add(this.inbox);
		this.inbox.run();
	}

	private Path kill() throws IOException {
		return this.medium.copy(this.directory);
	}

	private void append(int from, int to) {
		IntStream.range(from, to).forEach((number) -> this.inbox.append(number, 10, "a", "b"));
		this.inbox.run();
	}

	private List<InboxEntry> take(String route, int count) {
		return Stream.generate(this.inbox.reader(route)::poll).limit(count).toList();
	}

	private void settle(String route, InboxEntry... entries) {
		Stream.of(entries).forEach(this.inbox.reader(route)::settle);
		journal().flush();
	}

	private List<Path> files(String part) throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.filter((file) -> file.getFileName().toString().contains(part)).sorted().toList();
		}
	}

}
