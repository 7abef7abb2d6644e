package io.gobridge.mqtt.store;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whose messages a store directory holds. Internal.
 *
 * @param application the name of the application, or empty
 * @param clientIds the client identifiers of its sessions in that directory
 */
public record StoreOwner(String application, Set<String> clientIds) {

	public StoreOwner {
		clientIds = Collections.unmodifiableSet(new TreeSet<>(clientIds));
	}

	/**
	 * Whether this owner may take over the previous owner's directory: it is the same
	 * application, and still has all previous sessions.
	 */
	boolean succeeds(StoreOwner previous) {
		return this.application.equals(previous.application) && this.clientIds.containsAll(previous.clientIds);
	}

	@Override
	public String toString() {
		return "application '" + this.application + "', client identifiers " + this.clientIds;
	}

}
