package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.inbox.queue.QueueFixture.TopicSorter;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import io.gobridge.mqtt.session.Degradation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class InboxReadSchedulerTests {

	private final QueueKey route = QueueFixture.route("route", "a/#");

	private final QueueKey waiting = QueueKey.of(Kind.COVERED, List.of("#"));

	@TempDir
	Path directory;

	@AutoClose
	private QueueFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new QueueFixture(this.directory, 1 << 20);
	}

	@Test
	void readerThatFallsBehindContinuesOnDiskInOrder() throws IOException {
		InboxReader reader = this.fixture.reader(this.route);
		String[] topics = QueueFixture.topics(3 * QueueFixture.CAPACITY);
		this.fixture.append(this.route, topics);
		this.fixture.log.seal();
		this.fixture.append(this.route, "last");
		for (int i = 0; i < QueueFixture.CAPACITY; i++) {
			assertThat(reader.poll().delivery().topic()).isEqualTo(topics[i]);
		}
		assertThat(reader.poll()).isNull();
		assertThat(reader.isExhausted()).isFalse();

		assertThat(this.fixture.read(reader))
			.startsWith(Arrays.copyOfRange(topics, QueueFixture.CAPACITY, topics.length))
			.endsWith("last")
			.hasSize(2 * QueueFixture.CAPACITY + 1);
		assertThat(reader.isExhausted()).isTrue();
	}

	@Test
	void successorWaitsForItsPredecessorAndGetsWhatThatLeft() throws IOException {
		InboxReader first = this.fixture.reader(this.route);
		this.fixture.append(this.route, "left", "settled");
		QueueKey again = QueueFixture.route("route", "a/#");
		InboxReader second = this.fixture.reader(again);
		this.fixture.append(again, "new");
		first.settle(this.fixture.take(first).get(1));
		assertThat(this.fixture.read(second)).isEmpty();

		first.close();
		this.fixture.scheduler.assignAll();
		this.fixture.scheduler.release(new TopicSorter(Map.of()), (queue) -> false);
		assertThat(this.fixture.read(second)).containsExactly("left", "new");
	}

	@Test
	void messageInTwoQueuesOfARouteIsReadOnce() throws IOException {
		this.fixture.offer("twice", 0, this.route, QueueFixture.route("route", "a/#"));
		this.fixture.appender.commit();
		InboxReader reader = this.fixture.reader(this.route);
		List<InboxEntry> entries = this.fixture.take(reader);
		assertThat(entries).hasSize(1);
		reader.settle(entries.get(0));
		assertThat(this.fixture.queues.hasBacklog()).isFalse();
	}

	@Test
	void backlogOfALostFilterGoesOnlyToTheReaderThatGivesItUp() throws IOException {
		this.fixture.append(this.route, "old");
		assertThat(this.fixture.read(this.fixture.reader(QueueFixture.route("route", "b/#")))).isEmpty();
		assertThat(this.fixture.read(this.fixture.reader(QueueKey.givingUp("route")))).containsExactly("old");
	}

	@Test
	void onlyTheReaderThatMayGetOlderRecordsIsHeld() throws IOException {
		this.fixture.append(this.waiting, "older");
		InboxReader heir = this.fixture.heldReader(this.route);
		InboxReader other = this.fixture.heldReader(QueueFixture.route("other"));
		this.fixture.scheduler.release(new TopicSorter(Map.of("older", List.of(this.route))), (queue) -> true);
		this.fixture.append(this.route, "newer");

		assertThat(this.fixture.read(heir)).isEmpty();
		assertThat(heir.isHeld()).isTrue();
		assertThat(other.isHeld()).isFalse();
	}

	@Test
	void readerWaitsAtADamagedValueForTheRepair() throws IOException {
		this.fixture.append(this.route, "first", "second", "third");
		Segment<InboxQueue> segment = this.fixture.log.segments().get(1L);
		Files.writeString(segment.path,
				Files.readString(segment.path, StandardCharsets.ISO_8859_1).replace("second", "SECOND"),
				StandardCharsets.ISO_8859_1);
		InboxReader reader = this.fixture.reader(this.route);
		assertThat(this.fixture.read(reader)).containsExactly("first");
		assertThat(this.fixture.log.firstDamaged()).isSameAs(segment);

		new SegmentRewriter<>(this.fixture.log, (record, value) -> record.owners()).run(List.of(segment));
		this.fixture.scheduler.rewritten();
		assertThat(this.fixture.read(reader)).containsExactly("third");
	}

	@Test
	void readerThatFailsIsReportedAndDelaysNoOther() throws IOException {
		QueueKey other = QueueFixture.route("other");
		this.fixture.append(this.route, "late");
		this.fixture.log.seal();
		this.fixture.append(other, "prompt");
		this.fixture.log.checkpoint(true);
		Path file = this.fixture.log.segments().get(1L).path;
		Path aside = Files.move(file, this.directory.resolve("aside"));
		Files.createDirectory(file);
		InboxReader failing = this.fixture.reader(this.route);
		assertThat(this.fixture.read(this.fixture.reader(other))).containsExactly("prompt");
		assertThat(this.fixture.degradations.current()).extracting(Degradation::subject)
			.containsExactly("read for 'route'");

		Files.delete(file);
		Files.move(aside, file);
		assertThat(this.fixture.read(failing)).isEmpty();
		this.fixture.scheduler.retryFailed();
		assertThat(this.fixture.read(failing)).containsExactly("late");
		assertThat(this.fixture.degradations.current()).isEmpty();
	}

	@Test
	void finishedQueueIsForgottenUnlessItsReaderAppendsToIt() throws IOException {
		this.fixture.append(QueueFixture.route("route", "a/#"), "earlier registration");
		this.fixture.append(this.route, "own");
		this.fixture.append(this.waiting, "unfinished");
		InboxReader reader = this.fixture.reader(this.route);
		this.fixture.take(reader).forEach(reader::settle);
		this.fixture.scheduler.forgetFinishedQueues();
		assertThat(this.fixture.queues.all()).extracting(InboxQueue::key).containsExactly(this.route, this.waiting);
	}

}
