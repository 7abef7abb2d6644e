package io.gobridge.mqtt.deadletter;

import java.util.List;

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

}
