package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.store.ExpiryHold;

/**
 * Finds the unhandled messages of sessions from topology providers, including sessions
 * that are removed or have no leader.
 */
@FunctionalInterface
public interface ProvidedBacklogs {

	/**
	 * Returns the arrival times of the oldest unhandled messages, whose de-duplication
	 * keys must not be deleted yet. May block on the stores.
	 * @param read the sessions whose inboxes are skipped, because the caller has just
	 * read them
	 */
	List<ExpiryHold> holds(Set<String> read);

}
