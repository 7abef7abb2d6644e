package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.queue.QueueFixture.TopicSorter;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class QueueSweepTests {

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
	void recordsAreMovedDroppedOrLeft() throws IOException {
		QueueKey other = QueueFixture.route("other");
		this.fixture.append(this.waiting, "moved", "dropped", "left");
		TopicSorter sorter = new TopicSorter(Map.of("moved", List.of(this.route, other), "dropped", List.of()));
		assertThat(sweep(sorter).advance()).isTrue();

		assertThat(this.fixture.read(this.fixture.reader(this.route))).containsExactly("moved");
		assertThat(this.fixture.read(this.fixture.reader(other))).containsExactly("moved");
		assertThat(this.fixture.read(this.fixture.reader(this.waiting))).containsExactly("left");
		assertThat(sorter.droppedTopics()).containsExactly("dropped");
	}

	@Test
	void movedRecordReachesARouteThatHasPassedItsSequenceNumber() throws IOException {
		InboxReader reader = this.fixture.reader(this.route);
		this.fixture.append(this.waiting, "older");
		this.fixture.append(this.route, "newer");
		assertThat(this.fixture.read(reader)).containsExactly("newer");

		sweep(new TopicSorter(Map.of("older", List.of(this.route), "newer", List.of()))).advance();
		this.fixture.scheduler.assignAll();
		assertThat(this.fixture.read(reader)).containsExactly("older");
	}

	@Test
	void eachStepSortsOneSegmentOfItsSourcesAndNothingThatCameLater() throws IOException {
		this.fixture.reader(this.route);
		for (QueueKey key : List.of(this.waiting, this.route, this.waiting)) {
			this.fixture.log.seal();
			this.fixture.append(key, "t");
		}
		TopicSorter sorter = new TopicSorter(Map.of("t", List.of()));
		QueueSweep sweep = sweep(sorter);
		this.fixture.append(this.waiting, "t");

		assertThat(sweep.advance()).isTrue();
		assertThat(sorter.droppedTopics()).hasSize(1);
		assertThat(sweep.advance()).isTrue();
		assertThat(sweep.advance()).isFalse();
		assertThat(sorter.droppedTopics()).hasSize(2);
		assertThat(this.fixture.queues.backlogs()).extracting(QueueBacklog::messages).containsExactly(1L, 1L);
	}

	@Test
	void segmentWithoutAChangeIsNotRewritten() throws IOException {
		this.fixture.append(this.waiting, "left");
		Segment<InboxQueue> segment = this.fixture.log.segments().get(1L);
		assertThat(sweep(new TopicSorter(Map.of())).advance()).isTrue();
		assertThat(this.fixture.log.segments().get(1L)).isSameAs(segment);
	}

	private QueueSweep sweep(RecordSorter sorter) {
		return new QueueSweep(sorter, this.fixture.log, this.fixture.queues, "test",
				Set.copyOf(this.fixture.scheduler.assignAll()));
	}

}
