package io.gobridge.mqtt.replica.volume;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FileListingTests {

	private final FileListing listing = new FileListing(null, 1, "test");

	@Test
	void theNextTenureReadsTheNamesAndUsesOtherNumbers() {
		long kept = this.listing.create("segment.new").number;
		this.listing.rename("segment.new", "\u00e4.inbox");
		long deleted = this.listing.create("journal-1").number;
		this.listing.delete("journal-1");
		FrameTable.Row stored = this.listing.drainChange();

		FileListing next = new FileListing(stored, 2, "test");
		assertThat(next.names()).containsExactly("\u00e4.inbox");
		assertThat(next.find("\u00e4.inbox").number).isEqualTo(kept);
		assertThat(next.drainChange()).isNull();
		assertThat(next.create("journal-1").number).isGreaterThan(deleted);
		assertThat(next.drainChange().key()).as("the lowest counts").isLessThan(stored.key());
	}

	@Test
	void aFileThatDoesNotExistIsNeitherRenamedNorDeleted() {
		this.listing.create("a");
		this.listing.drainChange();
		assertThat(this.listing.rename("b", "a")).isFalse();
		assertThat(this.listing.delete("b")).isFalse();
		assertThat(this.listing.drainChange()).isNull();
	}

	@Test
	void aReplacedFileIsNeededUntilAListingWithoutItIsStored() {
		StoredFile file = this.listing.create("progress-0");
		long before = file.number;
		long first = this.listing.drainChange().key();
		this.listing.replace(file, new byte[1]);
		assertThat(covers(this.listing.drainUnneeded(), before)).isFalse();

		long second = this.listing.drainChange().key();
		Map<Long, Long> ranges = this.listing.drainUnneeded();
		assertThat(List.of(before, first)).allMatch((number) -> covers(ranges, number));
		assertThat(List.of(file.number, second)).noneMatch((number) -> covers(ranges, number));
		assertThat(this.listing.drainUnneeded()).isEmpty();
	}

	@Test
	void unlistedFilesOfAnEarlierTenureAreUnneeded() {
		long deleted = this.listing.create("a").number;
		long older = this.listing.drainChange().key();
		long named = this.listing.create("b").number;
		this.listing.delete("a");
		FrameTable.Row stored = this.listing.drainChange();
		long neverNamed = this.listing.create("c").number;

		FileListing next = new FileListing(stored, 3, "test");
		long created = next.create("c").number;
		Map<Long, Long> ranges = next.drainUnneeded();
		assertThat(List.of(deleted, older, neverNamed)).allMatch((number) -> covers(ranges, number));
		assertThat(List.of(named, stored.key(), created)).noneMatch((number) -> covers(ranges, number));
	}

	@Test
	void neighboursAreDeletedTogetherUnlessANeededFileLiesBetween() {
		this.listing.drainUnneeded();
		List<Long> numbers = Stream.of("a", "b", "c", "d").map((name) -> this.listing.create(name).number).toList();
		Stream.of("a", "b", "d").forEach(this.listing::delete);
		this.listing.drainChange();
		assertThat(this.listing.drainUnneeded())
			.isEqualTo(Map.of(numbers.get(0), numbers.get(1), numbers.get(3), numbers.get(3)));
	}

	@Test
	void aDiscardedBacklogIsDeletedInSeveralStatements() {
		this.listing.drainUnneeded();
		List<Long> numbers = IntStream.range(0, 100).mapToObj((name) -> this.listing.create("" + name).number).toList();
		this.listing.names().forEach(this.listing::delete);
		this.listing.drainChange();
		Map<Long, Long> ranges = this.listing.drainUnneeded();
		assertThat(numbers).allMatch((number) -> covers(ranges, number));
		assertThat(ranges).allSatisfy((first, last) -> assertThat(last - first).isLessThan(8));
	}

	@Test
	void onlySmallOverwritesPostponeTheDeletion() {
		StoredFile file = this.listing.create("progress-0");
		this.listing.drainChange();

		assertThat(isDueAfter(() -> this.listing.replace(file, new byte[100]))).isFalse();
		assertThat(isDueAfter(() -> this.listing.replace(file, new byte[50]))).as("truncated").isTrue();
		assertThat(isDueAfter(() -> this.listing.replace(file, new byte[100_000]))).as("large").isTrue();
		assertThat(isDueAfter(() -> this.listing.create("segment"))).as("created").isTrue();
		assertThat(isDueAfter(() -> this.listing.delete("segment"))).as("deleted").isTrue();
	}

	private boolean isDueAfter(Runnable change) {
		change.run();
		// A deletion between the change and its listing must not hide the change.
		this.listing.drainUnneeded();
		this.listing.drainChange();
		return this.listing.isDeletionDue();
	}

	private static boolean covers(Map<Long, Long> ranges, long number) {
		return ranges.entrySet().stream().anyMatch((range) -> range.getKey() <= number && number <= range.getValue());
	}

}
