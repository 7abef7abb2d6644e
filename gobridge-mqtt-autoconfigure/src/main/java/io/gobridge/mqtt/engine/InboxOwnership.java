package io.gobridge.mqtt.engine;

import java.nio.file.Path;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the application's name in the lock file of its inbox, and warns if the inbox
 * holds messages of another application. The start does not fail, since a renamed
 * application looks like another application.
 */
final class InboxOwnership {

	private static final Logger logger = LoggerFactory.getLogger(InboxOwnership.class);

	private InboxOwnership() {
	}

	/**
	 * Records the new owner. Called when the inbox is open, and before any route reads
	 * it.
	 */
	static void assume(KeyPrefix keys, Path directory, long messages, StoreOwner owner) {
		StoreOwner previous = StoreDirectory.sign(directory, owner);
		if (previous != null && messages > 0 && !previous.application().equals(owner.application())) {
			logger.warn("Session '{}': {} takes over {} messages that {} left in the inbox {}. That is right after "
					+ "a rename. If these are two applications, stop this one, since its routes get those messages, "
					+ "and give each its own {}store.path", keys.session(), describe(owner), messages,
					describe(previous), directory, keys.common());
		}
	}

	private static String describe(StoreOwner owner) {
		return owner.application().isEmpty() ? "an application without a name"
				: "application '" + LogText.escaped(owner.application()) + "'";
	}

}
