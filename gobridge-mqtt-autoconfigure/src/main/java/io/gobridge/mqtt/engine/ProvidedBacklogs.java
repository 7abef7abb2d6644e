package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.store.ExpiryHold;

/**
 * Finds the waiting messages of provided sessions, including those that are removed or
 * have no leader.
 */
@FunctionalInterface
public interface ProvidedBacklogs {

	/**
	 * Tells which de-duplication keys those messages need. May wait for the stores.
	 * @param read the sessions whose inboxes the caller has just read
	 */
	List<ExpiryHold> holds(Set<String> read);

}
