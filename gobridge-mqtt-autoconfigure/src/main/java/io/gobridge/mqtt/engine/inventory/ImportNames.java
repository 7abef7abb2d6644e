package io.gobridge.mqtt.engine.inventory;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The value of a session's {@code store.import-from}. A name is that of records, such as
 * {@code app/default}, or the client identifier of an inbox in a database.
 *
 * @param values as they are configured
 */
record ImportNames(List<String> values) {

	/** Before a name, it says that no directory belongs to it. */
	static final String ONLY_DATABASE = "jdbc:";

	/** The name of a session's own records. */
	static String of(String application, String session) {
		return application.isEmpty() ? session : application + "/" + session;
	}

	boolean isEmpty() {
		return this.values.isEmpty();
	}

	/** Whether it names records or an inbox in a database. */
	boolean namesInDatabase(String name) {
		return this.values.contains(name) || this.values.contains(ONLY_DATABASE + name);
	}

	/** Whether it names the inbox that a session has had in the directory. */
	boolean namesInbox(String session) {
		return this.values.stream()
			.anyMatch((name) -> !name.startsWith(ONLY_DATABASE)
					&& (name.equals(session) || name.endsWith("/" + session)));
	}

	/** Whether a name stands for a directory, being none of these client identifiers. */
	boolean needsDirectory(Collection<String> clientIds) {
		return this.values.stream().anyMatch((name) -> !name.startsWith(ONLY_DATABASE) && !clientIds.contains(name));
	}

	/** What the lease records of it, whatever the order of the names. */
	String recorded() {
		return String.join(",", new TreeSet<>(this.values));
	}

	@Override
	public String toString() {
		return this.values.toString();
	}

}
