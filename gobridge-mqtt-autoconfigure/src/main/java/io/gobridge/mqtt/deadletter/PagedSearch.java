package io.gobridge.mqtt.deadletter;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * Searches by reading metadata page by page, and checking each record.
 *
 * @param source lists the selected dead letters, and possibly others
 * @param meant whether a record is selected
 * @param lastRedrives reads the failed redrives of a page
 */
record PagedSearch(Source source, Predicate<DeadLetterMetadata> meant,
		Function<Collection<String>, Map<String, FailedRedrive>> lastRedrives) implements DeadLetterSearch {

	private static final int PAGE = DeadLetterCatalog.PAGE;

	static PagedSearch of(MqttDeadLetters deadLetters, DeadLetterQuery query) {
		return new PagedSearch((after, limit) -> deadLetters.list(query.filter(), after, limit), query::matchesCause,
				deadLetters::lastRedrives);
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		List<DeadLetterMetadata> found = new ArrayList<>();
		if (limit > 0) {
			scan(after, Math.min(limit, PAGE), (page) -> {
				found.addAll(page);
				return found.size() < limit;
			});
		}
		return found.stream().limit(Math.max(0, limit)).toList();
	}

	@Override
	public long count() {
		AtomicLong count = new AtomicLong();
		scan(null, PAGE, (page) -> {
			count.addAndGet(page.size());
			return true;
		});
		return count.get();
	}

	@Override
	public List<DeadLetterGroup> groups() {
		GroupTally tally = new GroupTally();
		scan(null, PAGE, (page) -> {
			if (!page.isEmpty()) {
				tally.add(page, this.lastRedrives.apply(page.stream().map(DeadLetterMetadata::id).toList()));
			}
			return true;
		});
		return tally.groups();
	}

	/**
	 * Reads pages until the last page, or until the visitor returns {@code false}.
	 * @param visitor gets the selected records of each page, and returns whether to
	 * continue
	 */
	private void scan(@Nullable String after, int firstSize, Predicate<List<DeadLetterMetadata>> visitor) {
		int size = firstSize;
		List<DeadLetterMetadata> page = this.source.list(after, size);
		while (visitor.test(page.stream().filter(this.meant).toList()) && page.size() == size) {
			size = PAGE;
			page = this.source.list(page.get(page.size() - 1).id(), size);
		}
	}

	/**
	 * Lists records, oldest failure first.
	 */
	interface Source {

		List<DeadLetterMetadata> list(@Nullable String after, int limit);

	}

}
