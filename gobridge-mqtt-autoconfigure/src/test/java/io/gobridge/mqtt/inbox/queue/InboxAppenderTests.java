package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.queue.QueueFixture.TopicSorter;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class InboxAppenderTests {

	private final QueueKey route = QueueFixture.route("route", "a/#");

	private final QueueKey waiting = QueueKey.of(Kind.COVERED, List.of("#"));

	@TempDir
	Path directory;

	@AutoClose
	private QueueFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new QueueFixture(this.directory, 10_000);
	}

	@Test
	void messagesAreReportedAsStoredOnlyByTheCommit() throws IOException {
		InboxReader reader = this.fixture.reader(this.route);
		this.fixture.offer("a", 0, this.route);
		this.fixture.offer("b", 0, this.route);
		assertThat(this.fixture.outcomes).isEmpty();
		assertThat(reader.isExpecting()).isTrue();

		assertThat(this.fixture.appender.commit()).isTrue();
		assertThat(this.fixture.outcomes).containsExactly("stored b", "stored a");
		assertThat(reader.isExpecting()).isFalse();
		assertThat(this.fixture.uncommitted).hasValue(0);
	}

	@Test
	void failedCommitAcknowledgesNothingAndKeepsTheOrder() throws IOException {
		Path obstacle = Files.createDirectories(this.directory.resolve("segment.new/obstacle"));
		assertThatIOException().isThrownBy(() -> this.fixture.append(this.route, "a", "b"));
		assertThat(this.fixture.outcomes).isEmpty();

		Files.delete(obstacle);
		this.fixture.append(this.route, "c");
		assertThat(this.fixture.read(this.fixture.reader(this.route))).containsExactly("a", "b", "c");
	}

	@Test
	void messageWithoutRoomHoldsBackSmallerOnes() throws IOException {
		this.fixture.offer("fits", 6000, this.route);
		this.fixture.offer("large", 6000, this.route);
		this.fixture.append(this.route, "small");
		assertThat(this.fixture.appender.isFull()).isTrue();
		this.fixture.appender.close();
		assertThat(this.fixture.outcomes).containsExactly("stored fits", "refused large", "refused small");
		assertThat(this.fixture.uncommitted).hasValue(0);
	}

	@Test
	void staleMessagesAreNeitherKeptNorWritten() throws IOException {
		this.fixture.stale.addAll(List.of("dropped", "skipped"));
		this.fixture.offer("dropped", 0, this.route);
		this.fixture.appender.dropStale();
		assertThat(this.fixture.appender.isEmpty()).isTrue();
		this.fixture.append(this.route, "skipped", "live");

		assertThat(this.fixture.outcomes).containsExactly("stored live");
		assertThat(this.fixture.queues.backlogOf(this.route)).isOne();
		assertThat(this.fixture.uncommitted).hasValue(0);
	}

	@Test
	void pendingMessagesWithoutARouteAreSortedBeforeTheyAreWritten() throws IOException {
		this.fixture.offer("moved", 0, this.waiting);
		this.fixture.offer("dropped", 0, this.waiting);
		this.fixture.offer("left", 0, this.waiting);
		this.fixture.offer("routed", 0, this.route);
		TopicSorter sorter = new TopicSorter(
				Map.of("moved", List.of(this.route), "dropped", List.of(), "routed", List.of()));
		this.fixture.appender.sort(sorter);
		this.fixture.appender.commit();

		assertThat(this.fixture.read(this.fixture.reader(this.route))).containsExactly("moved", "routed");
		assertThat(this.fixture.queues.backlogOf(this.waiting)).isOne();
		assertThat(sorter.droppedTopics()).containsExactly("dropped");
		assertThat(this.fixture.outcomes).hasSize(4);
	}

	@ParameterizedTest
	@CsvSource({ "100, 1, 49, true", "100, 1, 50, false", "20, 5, 9, true", "20, 5, 10, false", "1, 40, 1, false" })
	void waitsOnlyForHalfOfWhatTheBrokerHasSentAtOnce(int frame, int frames, int pending, boolean waits)
			throws IOException {
		for (int i = 0; i < frames; i++) {
			this.fixture.append(this.route, QueueFixture.topics(frame));
		}
		offer(pending);
		assertThat(this.fixture.appender.mayWaitForMore()).isEqualTo(waits);
	}

	@ParameterizedTest
	@CsvSource({ "33, 1, true", "32, 1, false", "42, 10, true", "41, 10, false" })
	void waitsOnlyForRoutesThatAreWellBehind(int backlog, int pending, boolean waits) throws IOException {
		this.fixture.append(this.route, QueueFixture.topics(backlog));
		offer(pending);
		assertThat(this.fixture.appender.mayWaitForMore()).isEqualTo(waits);
	}

	@Test
	void aMessageForARouteThatKeepsUpEndsTheWait() throws IOException {
		this.fixture.append(this.route, QueueFixture.topics(100));
		offer(1);
		assertThat(this.fixture.appender.mayWaitForMore()).isTrue();
		this.fixture.offer("alarm", 0, QueueFixture.route("alarms", "alarm"));
		assertThat(this.fixture.appender.mayWaitForMore()).isFalse();
	}

	@Test
	void waitsOnlyOnceForAWindowThatHasShrunk() throws IOException {
		this.fixture.append(this.route, QueueFixture.topics(192));
		offer(20);
		for (int turn = 0; turn < Linger.MAX_WAITS; turn++) {
			assertThat(this.fixture.appender.mayWaitForMore()).isTrue();
			this.fixture.linger.await(this.fixture.uncommitted::get);
		}
		assertThat(this.fixture.appender.mayWaitForMore()).isFalse();
		this.fixture.appender.commit();

		offer(20);
		assertThat(this.fixture.appender.mayWaitForMore()).isFalse();
	}

	private void offer(int messages) {
		Stream.of(QueueFixture.topics(messages)).forEach((topic) -> this.fixture.offer(topic, 0, this.route));
	}

}
