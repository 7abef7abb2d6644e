package io.gobridge.mqtt.engine.inventory;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

import io.gobridge.mqtt.store.StoreRule;

/**
 * The value of a session's {@code store.import-from}. Each name is either the owner of
 * stored records, such as {@code app/default}, or the client identifier of an inbox in a
 * database.
 *
 * @param values the names as they are configured
 */
record ImportNames(List<String> values) {

	/**
	 * The prefix of a name whose records are imported only from the database. The import
	 * then does not require an old store directory.
	 */
	static final String ONLY_DATABASE = StoreRule.ONLY_DATABASE;

	/** Returns the name under which a session's own records are stored. */
	static String of(String application, String session) {
		return StoreRule.importName(application, session);
	}

	/**
	 * Whether the records or the inbox with this name are to be imported from a database.
	 */
	boolean namesInDatabase(String name) {
		return this.values.contains(name) || this.values.contains(ONLY_DATABASE + name);
	}

	/**
	 * Whether the inbox that the given session has left in the store directory is to be
	 * imported.
	 */
	boolean namesInbox(String session) {
		return this.values.stream()
			.anyMatch((name) -> !name.startsWith(ONLY_DATABASE)
					&& (name.equals(session) || name.endsWith("/" + session)));
	}

	/**
	 * Whether any name refers to a store directory: it lacks the prefix {@code jdbc:},
	 * and is not among the given client identifiers of inboxes in a database.
	 */
	boolean needsDirectory(Collection<String> clientIds) {
		return this.values.stream().anyMatch((name) -> !name.startsWith(ONLY_DATABASE) && !clientIds.contains(name));
	}

	/**
	 * Returns the text that is stored in the database to record this import as done. It
	 * is independent of the order of the names.
	 */
	String recorded() {
		return String.join(",", new TreeSet<>(this.values));
	}

	@Override
	public String toString() {
		return this.values.toString();
	}

}
