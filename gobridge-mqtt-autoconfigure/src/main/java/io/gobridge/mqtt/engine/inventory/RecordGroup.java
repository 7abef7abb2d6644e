package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one kind that a store holds for one owner.
 *
 * @param type the kind of messages
 * @param key the owner of retries, the name of an outbox, or the session of dead letters
 * @param application the application of dead letters, empty if it has no name;
 * {@code null} if none was recorded
 * @param count the number of messages
 */
public record RecordGroup(Type type, String key, @Nullable String application, long count) {

	/**
	 * Returns the name by which warnings and {@code store.import-from} refer to this
	 * group.
	 */
	String name() {
		if (this.type != Type.DEAD_LETTERS) {
			return this.key;
		}
		String owner = Objects.requireNonNullElse(this.application, "unowned");
		return owner.isEmpty() ? session() : owner + "/" + session();
	}

	/**
	 * Returns the configured session of a group of dead letters. A session that only
	 * empties a former client identifier, such as {@code default/old-id}, counts as
	 * {@code default}.
	 */
	String session() {
		return SessionSettings.configured(this.key);
	}

	/** Formats the number of messages of each type in the groups, for the log. */
	static String counts(List<RecordGroup> groups) {
		StringJoiner counts = new StringJoiner(", ");
		groups.stream()
			.collect(Collectors.groupingBy(RecordGroup::type, TreeMap::new, Collectors.summingLong(RecordGroup::count)))
			.forEach((type, count) -> counts.add(type.label() + ": " + count));
		return counts.toString();
	}

	public enum Type {

		DEAD_LETTERS("dead letters", "dead-letter.store"), RETRIES("retries", "dead-letter.store"),
		OUTBOX("outbox messages", "publish.outbox.store");

		private final String label;

		private final String property;

		Type(String label, String property) {
			this.label = label;
			this.property = property;
		}

		String label() {
			return this.label;
		}

		/** The property that chooses the store. */
		String property() {
			return this.property;
		}

	}

}
