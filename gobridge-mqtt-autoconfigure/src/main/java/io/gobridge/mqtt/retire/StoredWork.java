package io.gobridge.mqtt.retire;

import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages in a session's own stores. Ending the session at the broker
 * does not delete these messages. A count is {@code null} if its store cannot tell.
 *
 * @param storedRetries how many wait to be handled again later
 * @param outboxRecords how many wait to be published
 * @param inboxMessages how many wait in the inbox, once for each of their routes
 */
public record StoredWork(@Nullable Long storedRetries, @Nullable Long outboxRecords, @Nullable Long inboxMessages) {

	/** Whether all stores are known to be empty. */
	public boolean isNone() {
		return Stream.<@Nullable Long>of(this.storedRetries, this.outboxRecords, this.inboxMessages)
			.allMatch((count) -> count != null && count == 0);
	}

	/** Tells an operator which messages remain stored, and how to get them processed. */
	public String advice() {
		return ("Its own stores keep their messages (stored retries: %s, outbox: %s, inbox: %s), which wait until the "
				+ "session is started again. Let them drain before you remove the session or its stores")
			.formatted(shown(this.storedRetries), shown(this.outboxRecords), shown(this.inboxMessages));
	}

	private static String shown(@Nullable Long count) {
		return Objects.toString(count, "unknown");
	}

}
