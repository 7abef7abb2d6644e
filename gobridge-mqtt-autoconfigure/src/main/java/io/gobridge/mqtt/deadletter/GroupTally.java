package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

import org.jspecify.annotations.Nullable;

/**
 * Sums single dead letters and partial counts into {@link DeadLetterGroup groups}. Not
 * thread-safe.
 */
final class GroupTally {

	private static final Comparator<DeadLetterGroup> LARGEST_FIRST = Comparator.comparingLong(DeadLetterGroup::count)
		.reversed()
		.thenComparing(DeadLetterGroup::first)
		.thenComparing((group) -> Key.of(group).toString());

	private final Map<Key, DeadLetterGroup> groups = new HashMap<>();

	void add(List<DeadLetterMetadata> page, Map<String, FailedRedrive> lastRedrives) {
		for (DeadLetterMetadata metadata : page) {
			add(new DeadLetterGroup(metadata.session(), metadata.route(), metadata.code(), metadata.exceptionClass(), 1,
					metadata.failedAt(), metadata.failedAt(), lastRedrives.get(metadata.id())));
		}
	}

	void add(DeadLetterGroup part) {
		this.groups.merge(Key.of(part), part, GroupTally::sum);
	}

	/**
	 * Updates a group's latest failed redrive from one of its dead letters, without
	 * counting that dead letter again.
	 */
	void addRedrive(DeadLetterGroup record) {
		this.groups.computeIfPresent(Key.of(record),
				(key, group) -> new DeadLetterGroup(key.session, key.route, key.code, key.exceptionClass, group.count(),
						group.first(), group.last(), later(group.lastRedrive(), record.lastRedrive())));
	}

	List<DeadLetterGroup> groups() {
		return this.groups.values().stream().sorted(LARGEST_FIRST).toList();
	}

	private static DeadLetterGroup sum(DeadLetterGroup one, DeadLetterGroup other) {
		Instant first = BinaryOperator.<Instant>minBy(Comparator.naturalOrder()).apply(one.first(), other.first());
		Instant last = BinaryOperator.<Instant>maxBy(Comparator.naturalOrder()).apply(one.last(), other.last());
		return new DeadLetterGroup(one.session(), one.route(), one.code(), one.exceptionClass(),
				one.count() + other.count(), first, last, later(one.lastRedrive(), other.lastRedrive()));
	}

	private static @Nullable FailedRedrive later(@Nullable FailedRedrive one, @Nullable FailedRedrive other) {
		if (one == null) {
			return other;
		}
		return (other == null || one.at().isAfter(other.at())) ? one : other;
	}

	private record Key(String session, @Nullable String route, DeadLetterCode code, @Nullable String exceptionClass) {

		static Key of(DeadLetterGroup group) {
			return new Key(group.session(), group.route(), group.code(), group.exceptionClass());
		}

	}

}
