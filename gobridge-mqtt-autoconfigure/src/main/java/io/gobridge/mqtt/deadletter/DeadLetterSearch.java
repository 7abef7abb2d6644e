package io.gobridge.mqtt.deadletter;

import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * The dead letters that one query selects in one place. All methods may block.
 */
interface DeadLetterSearch {

	/** A page, oldest failure first. One that is not full is the last. */
	List<DeadLetterMetadata> list(@Nullable String after, int limit);

	long count();

	/** Largest first. */
	List<DeadLetterGroup> groups();

	default DeadLetterTopics topics(int limit) {
		return TopicTally.count(this::forEachTopic, limit);
	}

	/** Visits the topic of each dead letter, and holds one page at a time. */
	default void forEachTopic(Consumer<String> visitor) {
		List<DeadLetterMetadata> page = list(null, DeadLetterCatalog.PAGE);
		page.forEach((metadata) -> visitor.accept(metadata.topic()));
		while (page.size() == DeadLetterCatalog.PAGE) {
			page = list(page.get(page.size() - 1).id(), DeadLetterCatalog.PAGE);
			page.forEach((metadata) -> visitor.accept(metadata.topic()));
		}
	}

}
