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
 * @param application for dead letters, the name of their application, which is empty for
 * an unnamed application; {@code null} if no application was recorded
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
	 * Returns the configured session of a group of dead letters. Dead letters that were
	 * taken from a retired broker session are stored under a name such as
	 * {@code default/old-id}, and count for the session {@code default}.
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

		/** The property that chooses the store for this type of message. */
		String property() {
			return this.property;
		}

	}

}
