package io.gobridge.mqtt.inbox.queue;

import java.util.Set;
import java.util.stream.LongStream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class QueueProgressTests {

	private final QueueProgress progress = new QueueProgress(1, QueueFixture.route("route"), 0);

	@BeforeEach
	void handOutFourRecords() {
		LongStream.rangeClosed(1, 4).forEach(this::handOut);
	}

	@Test
	void settlingOutOfOrderLeavesTheGapsUnfinished() {
		assertThat(this.progress.finish(4)).isTrue();
		assertThat(this.progress.finish(2)).isTrue();
		assertThat(unfinished(this.progress)).containsExactly(1L, 3L, 5L);
		assertThat(this.progress.isUnread(3)).isFalse();
		assertThat(this.progress.readPosition()).isEqualTo(5);
	}

	@Test
	void onlyWhatWasHandedOutCanBeFinishedAndOnlyOnce() {
		this.progress.finish(2);
		assertThat(this.progress.finish(2)).isFalse();
		assertThat(this.progress.finish(5)).isFalse();
	}

	@Test
	void nextReaderBeginsAtTheFirstGap() {
		this.progress.finish(1);
		this.progress.finish(3);
		this.progress.detach();
		assertThat(this.progress.readPosition()).isEqualTo(2);
		handOut(2);
		assertThat(this.progress.readPosition()).isEqualTo(4);
		assertThat(unfinished(this.progress)).containsExactly(2L, 4L, 5L);
	}

	@Test
	void settlementAfterItsReaderHasLeftStillCounts() {
		this.progress.detach();
		assertThat(this.progress.finish(1)).isTrue();
		assertThat(this.progress.readPosition()).isEqualTo(2);
	}

	@Test
	void checkpointMakesEverythingUnsettledUnread() {
		this.progress.finish(2);
		this.progress.detach();
		handOut(1);
		FieldWriter fields = new FieldWriter(64);
		this.progress.writeProgress(fields);
		QueueProgress restored = new QueueProgress(1, this.progress.key(), 0);
		restored.readProgress(new FieldReader(fields.toByteArray()));

		assertThat(LongStream.rangeClosed(1, 5).filter(restored::isUnread)).containsExactly(1L, 3L, 4L, 5L);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void rewriteForgetsOnlyLostRecordsOfItsRange(boolean detached) {
		if (detached) {
			this.progress.detach();
		}
		this.progress.retain(2, 3, Set.of(3L));
		assertThat(unfinished(this.progress)).containsExactly(1L, 3L, 4L, 5L);
	}

	@Test
	void ageIsThatOfTheFirstUnsettledRecord() {
		this.progress.finish(1);
		this.progress.finish(3);
		assertThat(this.progress.oldestInUseOr(99)).isEqualTo(20);
		this.progress.detach();
		assertThat(this.progress.oldestInUseOr(99)).isEqualTo(99);
	}

	private void handOut(long sequence) {
		this.progress.handOut(QueueFixture.record(sequence), QueueFixture.message("t", 0));
	}

	private static LongStream unfinished(QueueProgress progress) {
		return LongStream.rangeClosed(1, 5).filter(progress::isUnfinished);
	}

}
