package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.log.LogFixture.Owner;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class SegmentTests {

	@TempDir
	Path directory;

	@AutoClose
	private LogFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new LogFixture(this.directory);
	}

	@Test
	void fileIsNamedAfterItsFirstSequenceNumber() {
		assertThat(Segment.path(this.directory, 42)).hasFileName("0000000000000000042.inbox");
	}

	@Test
	void countsWhatEachOwnerHasNotFinished() throws IOException {
		InboxRecord<Owner> shared = this.fixture.append(List.of(this.fixture.owner(1), this.fixture.owner(2)), "both")
			.get(0);
		InboxRecord<Owner> own = this.fixture.append("one").get(0);
		Segment<Owner> segment = this.fixture.segment(1);
		assertThat(segment.unfinishedCount()).isEqualTo(3);
		assertThat(segment.lastSequenceOf(this.fixture.owner(2))).isEqualTo(1);

		this.fixture.finish(2, shared);

		assertThat(segment.unfinishedBytes()).isEqualTo(shared.size() + own.size());
		assertThat(segment.lastSequenceOf(this.fixture.owner(1))).isEqualTo(2);
		assertThat(segment.lastSequenceOf(this.fixture.owner(2))).isEqualTo(-1);
	}

	@Test
	void summarySurvivesTheCheckpoint() throws IOException {
		this.fixture.finish(1,
				this.fixture.append(List.of(this.fixture.owner(1), this.fixture.owner(2)), "a", "bb").get(0));
		Segment<Owner> segment = this.fixture.segment(1);
		FieldWriter fields = new FieldWriter(64);
		segment.write(fields);

		Segment<Owner> read = Segment.read(new FieldReader(fields.toByteArray()), this.fixture.log.directory,
				Map.of(1L, this.fixture.owner(1), 2L, this.fixture.owner(2)));

		assertThat(read).usingRecursiveComparison().ignoringFields("file", "advancing").isEqualTo(segment);
	}

	@Test
	void scanContinuesBehindADamagedFrame() throws IOException {
		this.fixture.append("before");
		Segment<Owner> segment = this.fixture.segment(1);
		long second = segment.length();
		this.fixture.append("lost");
		this.fixture.append("after");
		LogFixture.corrupt(segment.path, second);
		List<Long> seen = new ArrayList<>();

		assertThat(segment.scan(this.fixture, (record) -> seen.add(record.sequence()))).isFalse();
		assertThat(seen).containsExactly(1L, 3L);
		assertThat(segment.frameAt(second)).isNull();
	}

	@Test
	void scanNoticesAFileThatLostWholeFrames() throws IOException {
		this.fixture.append("kept");
		Segment<Owner> segment = this.fixture.segment(1);
		long second = segment.length();
		this.fixture.append("lost");
		LogFixture.truncate(segment.path, second);
		List<Long> seen = new ArrayList<>();

		assertThat(segment.scan(this.fixture, (record) -> seen.add(record.sequence()))).isFalse();
		assertThat(seen).containsExactly(1L);
	}

	@Test
	void damagedValueCostsNoOtherOfItsFrame() throws IOException {
		this.fixture.append("first", "second", "third");
		LogFixture.corrupt(this.fixture.segment(1).path, "second");
		assertThat(this.fixture.unfinished(1)).containsExactly("first", "third");
	}

}
