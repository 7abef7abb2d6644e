package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.inbox.queue.QueueFixture.TopicSorter;
import io.gobridge.mqtt.inbox.queue.QueueKey.Kind;
import io.gobridge.mqtt.message.MqttDelivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class QueueTableTests {

	private final QueueKey route = QueueFixture.route("route", "a/#");

	@TempDir
	Path directory;

	private QueueFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new QueueFixture(this.directory, 1 << 20);
	}

	@AfterEach
	void close() {
		this.fixture.close();
	}

	@Test
	void queueThatTheCheckpointLeftOutResumesBehindIt() throws IOException {
		InboxReader reader = this.fixture.reader(this.route);
		this.fixture.append(this.route, "finished");
		this.fixture.take(reader).forEach(reader::settle);
		this.fixture.log.checkpoint(false);
		this.fixture.append(this.route, "later");
		reopen();

		assertThat(this.fixture.read(this.fixture.reader(this.route))).containsExactly("later");
	}

	@Test
	void queueThatASweepMadeAfterTheCheckpointBeginsAtItsFirstRecord() throws IOException {
		this.fixture.append(QueueKey.of(Kind.COVERED, List.of()), "moved");
		this.fixture.log.checkpoint(false);
		new QueueSweep(new TopicSorter(Map.of("moved", List.of(this.route))), this.fixture.log, this.fixture.queues,
				"test", Set.copyOf(this.fixture.queues.all()))
			.advance();
		reopen();

		assertThat(this.fixture.read(this.fixture.reader(this.route))).containsExactly("moved");
	}

	@Test
	void numberOfARecoveredQueueIsNotGivenAgain() throws IOException {
		this.fixture.log.checkpoint(false);
		this.fixture.append(this.route, "old");
		reopen();
		this.fixture.append(QueueFixture.route("other"), "new", "newer");
		this.fixture.reader(this.route);

		assertThat(this.fixture.queues.backlogs())
			.extracting((backlog) -> backlog.key().route(), QueueBacklog::messages, QueueBacklog::read)
			.containsExactly(tuple("route", 1L, true), tuple("other", 2L, false));
	}

	@Test
	void unsettledMessagesReturnAfterARestartAsDuplicates() throws IOException {
		InboxReader reader = this.fixture.reader(this.route);
		this.fixture.append(this.route, "a", "b", "c");
		reader.settle(this.fixture.take(reader).get(1));
		this.fixture.log.checkpoint(false);
		reopen();
		QueueKey again = QueueFixture.route("route", "a/#");
		this.fixture.append(again, "new");

		assertThat(this.fixture.take(this.fixture.reader(again))).extracting(InboxEntry::delivery)
			.extracting(MqttDelivery::topic, MqttDelivery::duplicate)
			.containsExactly(tuple("a", true), tuple("c", true), tuple("new", false));
	}

	private void reopen() {
		close();
		open();
	}

}
