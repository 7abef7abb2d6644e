package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.inbox.log.LogFixture.Owner;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class InboxLogTests {

	@TempDir
	Path directory;

	@AutoClose
	private LogFixture fixture;

	@BeforeEach
	void open() {
		this.fixture = new LogFixture(this.directory);
	}

	@Test
	void fullSegmentIsSealed() throws IOException {
		this.fixture.append("small");
		this.fixture.append("x".repeat(LogFixture.SEGMENT_SIZE));
		this.fixture.append("next");

		assertThat(this.fixture.files()).containsExactly("1.inbox", "3.inbox");
		assertThat(this.fixture.log.bytes())
			.isEqualTo(Files.size(this.fixture.segment(1).path) + Files.size(this.fixture.segment(3).path));
	}

	@Test
	void recordThatIsFinishedTwiceCountsOnce() throws IOException {
		InboxRecord<Owner> record = this.fixture.append("a", "b").get(0);
		this.fixture.finish(1, record);
		this.fixture.finish(1, record);
		assertThat(this.fixture.owner(1).backlog()).isOne();
	}

	@Test
	void segmentIsDeletedOnceItsLastOwnerHasFinished() throws IOException {
		InboxRecord<Owner> record = this.fixture.append(List.of(this.fixture.owner(1), this.fixture.owner(2)), "a")
			.get(0);
		this.fixture.log.seal();
		this.fixture.finish(1, record);
		this.fixture.log.checkpoint(false);
		assertThat(this.fixture.files()).containsExactly("1.inbox");

		this.fixture.finish(2, record);
		this.fixture.log.checkpoint(false);
		assertThat(this.fixture.files()).isEmpty();
		assertThat(this.fixture.log.bytes()).isZero();
	}

	@Test
	void smallActiveSegmentStaysUntilTheLastCheckpoint() throws IOException {
		this.fixture.finish(1, this.fixture.append("a").get(0));
		this.fixture.log.checkpoint(false);
		assertThat(this.fixture.files()).containsExactly("1.inbox");
		this.fixture.log.checkpoint(true);
		assertThat(this.fixture.files()).isEmpty();
	}

	@Test
	void damagedSegmentIsKeptForItsRepair() throws IOException {
		this.fixture.finish(1, this.fixture.append("a").get(0));
		assertThat(this.fixture.log.firstDamaged()).isNull();
		this.fixture.log.markDamaged(this.fixture.segment(1));
		this.fixture.log.checkpoint(true);
		assertThat(this.fixture.log.firstDamaged().path).exists();
	}

	@Test
	void ageOfABacklogFollowsItsFirstSegment() throws IOException {
		InboxRecord<Owner> first = this.fixture.append("a").get(0);
		this.fixture.log.seal();
		this.fixture.append("b", "c");
		assertThat(this.fixture.owner(1).oldest()).isEqualTo(10);
		this.fixture.finish(1, first);
		this.fixture.log.checkpoint(false);
		assertThat(this.fixture.owner(1).oldest()).isEqualTo(20);
	}

	@Test
	void failedAppendCountsForNothingAndLeavesNoBytes(@TempDir Path root) throws IOException {
		PowerLossDisk disk = new PowerLossDisk(Files.createDirectory(root.resolve("disk")), () -> {
		});
		try (LogFixture full = new LogFixture(disk.directory())) {
			full.append("before");
			disk.setFull(true);
			assertThatIOException().isThrownBy(() -> full.append("x".repeat(5000)));
			assertThat(full.owner(1).backlog()).isOne();
			assertThat(Files.size(full.segment(1).path)).isEqualTo(full.log.bytes());

			disk.setFull(false);
			full.append("after");
			assertThat(full.files()).containsExactly("1.inbox", "3.inbox");
			assertThat(full.unfinished(1)).containsExactly("before", "after");
		}
	}

}
