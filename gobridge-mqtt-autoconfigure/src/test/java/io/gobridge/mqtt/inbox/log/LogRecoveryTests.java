package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.inbox.log.LogFixture.Owner;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.FrameFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class LogRecoveryTests {

	@TempDir
	Path directory;

	private LogFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new LogFixture(this.directory);
	}

	@AfterEach
	void close() {
		this.fixture.close();
	}

	@Test
	void framesSinceTheCheckpointAreFoundAndLaterProgressIsRepeated() throws IOException {
		List<InboxRecord<Owner>> records = this.fixture.append("a", "b");
		this.fixture.finish(1, records.get(0));
		this.fixture.log.checkpoint(false);
		this.fixture.finish(1, records.get(1));
		this.fixture.append(List.of(this.fixture.owner(1), this.fixture.owner(2)), "c");
		reopen();

		assertThat(this.fixture.unfinished(1)).containsExactly("b", "c");
		assertThat(this.fixture.owner(1).backlog()).isEqualTo(2);
		assertThat(this.fixture.owner(2).backlog()).isOne();
		assertThat(this.fixture.log.nextSequence()).isEqualTo(4);
		assertThat(this.fixture.degradations.current()).isEmpty();
	}

	@Test
	void sequenceNumbersAreNotReusedWhenNoSegmentIsLeft() throws IOException {
		this.fixture.finish(1, this.fixture.append("a").get(0));
		this.fixture.log.checkpoint(true);
		reopen();
		assertThat(this.fixture.log.segments()).isEmpty();
		assertThat(this.fixture.log.nextSequence()).isEqualTo(2);
	}

	@Test
	void unchangedSegmentIsNotRead() throws IOException {
		this.fixture.append("a", "b");
		this.fixture.log.checkpoint(false);
		LogFixture.corrupt(this.fixture.segment(1).path, FrameFile.START);
		reopen();
		assertThat(this.fixture.owner(1).backlog()).isEqualTo(2);
		assertThat(this.fixture.log.firstDamaged()).isNull();
	}

	@Test
	void lastFrameWithABadValueIsATornWrite() throws IOException {
		this.fixture.log.checkpoint(false);
		this.fixture.append("synced");
		long synced = this.fixture.segment(1).length();
		this.fixture.append("whole", "torn");
		LogFixture.corrupt(this.fixture.segment(1).path, "torn");
		reopen();

		assertThat(this.fixture.unfinished(1)).containsExactly("synced");
		assertThat(this.fixture.segment(1).path).hasSize(synced);
		assertThat(this.fixture.log.firstDamaged()).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void badFrameBeforeAnotherIsDamage(boolean inNextSegment) throws IOException {
		this.fixture.log.checkpoint(false);
		this.fixture.append("lost");
		if (inNextSegment) {
			this.fixture.log.seal();
		}
		this.fixture.append("kept");
		LogFixture.corrupt(this.fixture.segment(1).path, FrameFile.START);
		reopen();

		assertThat(this.fixture.log.firstDamaged().first).isOne();
		assertThat(this.fixture.unfinished(1)).containsExactly("kept");
	}

	@Test
	void segmentShorterThanItsCheckpointIsDamage() throws IOException {
		this.fixture.append("kept");
		long length = this.fixture.segment(1).length();
		this.fixture.append("lost");
		this.fixture.log.checkpoint(false);
		LogFixture.truncate(this.fixture.segment(1).path, length);
		reopen();

		assertThat(this.fixture.log.firstDamaged().first).isOne();
		assertThat(this.fixture.owner(1).backlog()).isOne();
	}

	@Test
	void checkpointStandsInForADamagedPreamble() throws IOException {
		this.fixture.append("kept");
		this.fixture.log.checkpoint(false);
		LogFixture.corrupt(this.fixture.segment(1).path, 0);
		reopen();

		assertThat(this.fixture.log.firstDamaged().first).isOne();
		assertThat(this.fixture.unfinished(1)).containsExactly("kept");
	}

	@Test
	void unknownSegmentWithADamagedPreambleIsKeptAsEvidence() throws IOException {
		this.fixture.log.checkpoint(false);
		this.fixture.append("lost");
		LogFixture.corrupt(this.fixture.segment(1).path, 0);
		reopen();
		this.fixture.log.checkpoint(false);

		assertThat(this.fixture.files()).containsExactly("1.inbox.damaged");
		assertThat(this.fixture.degradations.current()).extracting(Degradation::reason)
			.containsExactly(Reason.INBOX_DAMAGED);
	}

	@Test
	void missingSegmentIsReported() throws IOException {
		this.fixture.append("lost");
		this.fixture.log.checkpoint(true);
		Files.delete(this.fixture.segment(1).path);
		reopen();

		assertThat(this.fixture.files()).containsExactly("1.inbox.damaged");
		assertThat(this.fixture.owner(1).backlog()).isZero();
	}

	@Test
	void segmentThatWasFinishedWhileNoCheckpointCouldBeWrittenIsNotMissed() throws IOException {
		InboxRecord<Owner> record = this.fixture.append("done").get(0);
		this.fixture.log.checkpoint(true);
		this.fixture.finish(1, record);
		Path obstacle = Files.createDirectories(this.directory.resolve("progress.new/obstacle"));
		assertThatIOException().isThrownBy(() -> this.fixture.log.checkpoint(true));
		Files.delete(obstacle);
		Files.delete(obstacle.getParent());
		assertThat(this.fixture.files()).containsExactly("1.inbox.finished");
		reopen();
		this.fixture.log.checkpoint(false);

		assertThat(this.fixture.files()).isEmpty();
		assertThat(this.fixture.degradations.current()).isEmpty();
	}

	@Test
	void crashAfterAMergeRepeatsNothing() throws IOException {
		this.fixture.append("a");
		this.fixture.log.seal();
		this.fixture.append("b");
		this.fixture.log.checkpoint(false);
		new SegmentRewriter<>(this.fixture.log, (record, value) -> record.owners())
			.run(List.copyOf(this.fixture.log.segments().values()));
		Files.createFile(this.fixture.log.temporary());
		assertThat(this.fixture.files()).containsExactly("1.inbox", "2.inbox", "segment.new");
		reopen();
		this.fixture.log.checkpoint(false);

		assertThat(this.fixture.unfinished(1)).containsExactly("a", "b");
		assertThat(this.fixture.files()).containsExactly("1.inbox");
	}

	private void reopen() {
		close();
		open();
	}

}
