package io.gobridge.mqtt.deadletter;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Several stores as one.
 */
public final class DeadLetterCatalog {

	/** How many records to read at once from a store. A topic may have 64 KiB. */
	static final int PAGE = 100;

	private final List<DeadLetterStore> stores;

	private final Function<String, Predicate<String>> topicFilters;

	DeadLetterCatalog(Collection<DeadLetterStore> stores, Function<String, Predicate<String>> topicFilters) {
		this.stores = List.copyOf(stores);
		this.topicFilters = topicFilters;
	}

	/**
	 * Identifiers sort by the time of the failure, within each store and across all of
	 * them.
	 */
	List<DeadLetterMetadata> list(DeadLetterQuery query, @Nullable String after, int limit) {
		return searches(query).flatMap((search) -> search.list(after, limit).stream())
			.sorted(Comparator.comparing(DeadLetterMetadata::id))
			.limit(limit)
			.toList();
	}

	long count(DeadLetterQuery query) {
		return query.equals(DeadLetterQuery.ALL) ? count() : searches(query).mapToLong(DeadLetterSearch::count).sum();
	}

	List<DeadLetterGroup> groups(DeadLetterQuery query) {
		GroupTally tally = new GroupTally();
		searches(query).forEach((search) -> search.groups().forEach(tally::add));
		return tally.groups();
	}

	/**
	 * A topic may be among the largest of no single store, so several share one tally.
	 */
	DeadLetterTopics topics(DeadLetterQuery query, int limit) {
		List<DeadLetterSearch> holders = searches(query).filter((search) -> !search.list(null, 1).isEmpty()).toList();
		return (holders.size() == 1) ? holders.get(0).topics(limit)
				: TopicTally.count((visitor) -> holders.forEach((search) -> search.forEachTopic(visitor)), limit);
	}

	/**
	 * Finds the topic with the most dead letters in one store. Blocks.
	 * @param store any store that can list its records
	 * @return that topic, unless the store is empty
	 */
	public static DeadLetterTopics largestTopic(DeadLetterStore store) {
		return search(store, DeadLetterQuery.ALL, (topic) -> true).topics(1);
	}

	private Stream<DeadLetterSearch> searches(DeadLetterQuery query) {
		Predicate<String> topics = topics(query.filter().topicFilter());
		return this.stores.stream().map((store) -> search(store, query, topics));
	}

	private Predicate<String> topics(@Nullable String topicFilter) {
		try {
			return (topicFilter != null) ? this.topicFilters.apply(topicFilter) : (topic) -> true;
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException("Field 'topicFilter' is invalid: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Searches one store. Any but the database may ignore conditions, so its records are
	 * checked against all of them.
	 * @param topics whether a topic matches the query's topic filter
	 */
	static DeadLetterSearch search(DeadLetterStore store, DeadLetterQuery query, Predicate<String> topics) {
		if (store instanceof JdbcDeadLetterStore database) {
			return database.search(query);
		}
		DeadLetterFilter filter = query.filter();
		return new PagedSearch((after, limit) -> store.list(filter, after, limit),
				(metadata) -> filter.matchesExceptTopic(metadata) && query.matchesCause(metadata)
						&& topics.test(metadata.topic()),
				store::lastRedrives);
	}

	Map<String, FailedRedrive> lastRedrives(Collection<String> ids) {
		List<String> all = List.copyOf(ids);
		Map<String, FailedRedrive> redrives = new HashMap<>();
		for (int from = 0; from < all.size(); from += PAGE) {
			List<String> page = all.subList(from, Math.min(from + PAGE, all.size()));
			this.stores.forEach((store) -> redrives.putAll(store.lastRedrives(page)));
		}
		return redrives;
	}

	Optional<Found> find(String id) {
		return findAll(List.of(id)).stream().findFirst();
	}

	/** Returns those that exist, oldest first. */
	Collection<Found> findAll(Collection<String> ids) {
		Map<String, Found> found = new TreeMap<>();
		for (DeadLetterStore store : this.stores) {
			List<String> missing = ids.stream().filter((id) -> !found.containsKey(id)).toList();
			if (!missing.isEmpty()) {
				store.findAll(missing)
					.forEach((deadLetter) -> found.put(deadLetter.id(), new Found(deadLetter, store)));
			}
		}
		return found.values();
	}

	int delete(Collection<String> ids) {
		return this.stores.stream().mapToInt((store) -> store.delete(ids)).sum();
	}

	long count() {
		return this.stores.stream().mapToLong(DeadLetterStore::count).sum();
	}

	/** Whether this instance may start a run. Waits to see if another one is alive. */
	boolean beginHold() {
		return this.stores.stream()
			.allMatch((store) -> (store instanceof JdbcDeadLetterStore database) ? database.beginHold() : store.hold());
	}

	/** Whether this instance may continue its run. */
	boolean hold() {
		return this.stores.stream().allMatch(DeadLetterStore::hold);
	}

	void release() {
		this.stores.forEach(DeadLetterStore::release);
	}

	/**
	 * A dead letter and where it is.
	 */
	record Found(DeadLetter deadLetter, DeadLetterStore store) {
	}

}
