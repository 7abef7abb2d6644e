package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.inbox.log.LogFixture.Owner;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.tuple;

class SegmentRewriterTests {

	@TempDir
	Path directory;

	@AutoClose
	private LogFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new LogFixture(this.directory);
	}

	@Test
	void mergeKeepsUnfinishedRecordsWithTheirSequenceNumbers() throws IOException {
		List<InboxRecord<Owner>> records = this.fixture.append(List.of(this.fixture.owner(1), this.fixture.owner(2)),
				"a", "b");
		this.fixture.log.seal();
		this.fixture.append("c");
		this.fixture.finish(1, records.get(0));
		this.fixture.finish(2, records.get(0));
		this.fixture.finish(1, records.get(1));
		rewriteAll();

		List<InboxRecord<Owner>> copied = new ArrayList<>();
		this.fixture.segment(1).scan(this.fixture, copied::add);
		assertThat(copied).extracting(InboxRecord::sequence, InboxRecord::receivedAt, InboxRecord::owners)
			.containsExactly(tuple(2L, 20L, List.of(this.fixture.owner(2))),
					tuple(3L, 30L, List.of(this.fixture.owner(1))));
		assertThat(this.fixture.owner(1).backlog()).isOne();
		assertThat(this.fixture.files()).containsExactly("1.inbox");
		assertThat(this.fixture.segment(1).path).hasSize(this.fixture.log.bytes());
	}

	@Test
	void recordsMoveToOtherOwnersOrAreDropped() throws IOException {
		this.fixture.append("moved", "dropped");
		new SegmentRewriter<>(this.fixture.log,
				(record, value) -> (value[0] == 'm') ? List.of(this.fixture.owner(2)) : List.of())
			.run(List.of(this.fixture.segment(1)));

		assertThat(this.fixture.unfinished(2)).containsExactly("moved");
		assertThat(this.fixture.owner(2).backlog()).isOne();
		assertThat(this.fixture.owner(1).backlog()).isZero();
	}

	@Test
	void unreadableRecordIsReportedAndForgottenByItsOwner() throws IOException {
		this.fixture.append("first", "second", "third");
		this.fixture.owner(1).handedOut.addAll(List.of(1L, 2L));
		LogFixture.corrupt(this.fixture.segment(1).path, "second");
		rewriteAll();

		assertThat(this.fixture.unfinished(1)).containsExactly("first", "third");
		assertThat(this.fixture.owner(1).backlog()).isEqualTo(2);
		assertThat(this.fixture.owner(1).handedOut).containsExactly(1L);
		assertThat(this.fixture.files()).containsExactly("1.inbox", "1.inbox.damaged");
	}

	@Test
	void missingSourceIsReportedAndItsNeighbourKept() throws IOException {
		this.fixture.append("lost");
		this.fixture.log.seal();
		this.fixture.append("kept");
		this.fixture.log.checkpoint(true);
		Files.delete(this.fixture.segment(1).path);
		rewriteAll();

		assertThat(this.fixture.unfinished(1)).containsExactly("kept");
		assertThat(this.fixture.files()).containsExactly("1.inbox", "1.inbox.damaged");
	}

	@Test
	void failedRewriteChangesNothing() throws IOException {
		this.fixture.append("a", "b");
		SegmentRewriter<Owner> rewriter = new SegmentRewriter<>(this.fixture.log, (record, value) -> {
			throw new IllegalStateException();
		});
		assertThatIllegalStateException().isThrownBy(() -> rewriter.run(List.of(this.fixture.segment(1))));

		assertThat(this.fixture.unfinished(1)).containsExactly("a", "b");
		assertThat(this.fixture.files()).containsExactly("1.inbox");
	}

	@Test
	void halfFinishedSegmentIsChosenOnceItsOwnerPauses() throws IOException {
		List<InboxRecord<Owner>> records = this.fixture.append("a".repeat(1000), "b".repeat(1000));
		this.fixture.log.seal();
		assertThat(SegmentRewriter.chooseSparse(this.fixture.log)).isEmpty();
		this.fixture.finish(1, records.get(0));
		assertThat(SegmentRewriter.chooseSparse(this.fixture.log)).isEmpty();
		assertThat(SegmentRewriter.chooseSparse(this.fixture.log)).containsExactly(this.fixture.segment(1));
	}

	@ParameterizedTest
	@CsvSource({ "1, 0", "2, 2", "9, 8" })
	void upToEightSmallSegmentsAreChosenButNotTheActiveOne(int sealed, int chosen) throws IOException {
		for (int i = 0; i < sealed; i++) {
			this.fixture.append("small");
			this.fixture.log.seal();
		}
		this.fixture.append("active");
		assertThat(SegmentRewriter.chooseSparse(this.fixture.log))
			.isEqualTo(this.fixture.log.segments().values().stream().limit(chosen).toList());
	}

	private void rewriteAll() throws IOException {
		new SegmentRewriter<>(this.fixture.log, (record, value) -> record.owners())
			.run(List.copyOf(this.fixture.log.segments().values()));
		this.fixture.log.checkpoint(false);
	}

}
