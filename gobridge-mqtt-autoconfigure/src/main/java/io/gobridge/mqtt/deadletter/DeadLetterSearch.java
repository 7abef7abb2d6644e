package io.gobridge.mqtt.deadletter;

import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Searches one source of dead letters, such as a store, with one query. All methods may
 * block.
 */
interface DeadLetterSearch {

	/**
	 * Lists a page of dead letters, oldest failure first. A page that is not full is the
	 * last.
	 */
	List<DeadLetterMetadata> list(@Nullable String after, int limit);

	long count();

	/**
	 * Groups the dead letters by session, route, code and exception, largest group first.
	 */
	List<DeadLetterGroup> groups();

	default DeadLetterTopics topics(int limit) {
		return TopicTally.count(this::forEachTopic, limit);
	}

	/** Visits the topic of each dead letter, with only one page in memory at a time. */
	default void forEachTopic(Consumer<String> visitor) {
		List<DeadLetterMetadata> page = list(null, DeadLetterCatalog.PAGE);
		page.forEach((metadata) -> visitor.accept(metadata.topic()));
		while (page.size() == DeadLetterCatalog.PAGE) {
			page = list(page.get(page.size() - 1).id(), DeadLetterCatalog.PAGE);
			page.forEach((metadata) -> visitor.accept(metadata.topic()));
		}
	}

}
