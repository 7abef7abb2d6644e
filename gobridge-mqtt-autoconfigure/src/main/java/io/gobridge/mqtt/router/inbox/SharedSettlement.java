package io.gobridge.mqtt.router.inbox;

import io.gobridge.mqtt.router.inbox.InboxReceipt.State;
import org.jspecify.annotations.Nullable;

/**
 * The one settlement of a message that was parked after an attempt. Each of its
 * deliveries may take it, since a handler may keep the acknowledgment of an attempt that
 * has failed. Guarded by the lock of the feed.
 */
final class SharedSettlement {

	volatile boolean taken;

	/** The receipt that the route has, or {@code null} while the message is parked. */
	@Nullable InboxReceipt current;

	/** What was decided while it was parked: {@code SETTLED} or {@code LEFT}. */
	@Nullable State outcome;

	/**
	 * Lets no delivery take it any more.
	 * @return {@code false} if one has it, and has not left the message to the inbox
	 */
	boolean revoke() {
		boolean free = !this.taken || this.outcome == State.LEFT;
		this.taken = true;
		return free;
	}

}
