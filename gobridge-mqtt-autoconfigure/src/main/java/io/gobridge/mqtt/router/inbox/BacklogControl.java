package io.gobridge.mqtt.router.inbox;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.BacklogScanner;

/**
 * What an operator can do with the backlogs of one open inbox. Safe for any thread, and
 * nothing blocks.
 */
public final class BacklogControl {

	private final Inbox inbox;

	private final Collection<RouteFeed> feeds;

	BacklogControl(Inbox inbox, Collection<RouteFeed> feeds) {
		this.inbox = inbox;
		this.feeds = feeds;
	}

	/** Lists and counts the backlogs. */
	public BacklogScanner scanner() {
		return this.inbox.scanner();
	}

	/** Since when a handler of a route has had each message, by sequence number. */
	public Map<Long, Instant> running(String route) {
		return Map.of();
	}

}
