package io.gobridge.mqtt.harness;

import java.util.List;
import java.util.Optional;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import org.jspecify.annotations.Nullable;

/** A dead-letter store for tests of the router, which never reads from it. */
public interface WriteOnlyDeadLetters extends DeadLetterStore {

	@Override
	default List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	default Optional<DeadLetter> find(String id) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	default boolean delete(String id) {
		throw new UnsupportedOperationException("the router only writes");
	}

	@Override
	default long count() {
		throw new UnsupportedOperationException("the router only writes");
	}

}
