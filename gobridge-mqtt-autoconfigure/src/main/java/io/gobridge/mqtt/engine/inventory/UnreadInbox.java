package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;

import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import org.jspecify.annotations.Nullable;

/**
 * The content of an inbox that no session has open.
 *
 * @param location the name of the inbox in reports
 * @param session the name of its session, if the session came from a topology provider;
 * otherwise {@code null}
 * @param messages the number of messages; negative if the inbox cannot be read
 * @param oldest the arrival time of the oldest message that may still reach a handler, or
 * {@code null} if there is no such message; {@link Instant#EPOCH} if the inbox cannot be
 * read
 */
record UnreadInbox(String location, @Nullable String session, long messages, @Nullable Instant oldest) {

	static UnreadInbox read(String location, @Nullable String session, Path directory, EngineSettings settings) {
		if (!Inbox.hasSegments(directory)) {
			return new UnreadInbox(location, session, 0, null);
		}
		try (ClosedInbox inbox = new ClosedInbox(settings.origin().keys(),
				new InboxSettings(Objects.requireNonNullElse(session, settings.session().name()), directory,
						settings.router().inbox().maxSize(), 0))) {
			return new UnreadInbox(location, session, inbox.backlog(), inbox.oldestArrival().orElse(null));
		}
	}

	static UnreadInbox unreadable(String location, @Nullable String session) {
		return new UnreadInbox(location, session, -1, Instant.EPOCH);
	}

	boolean isCounted() {
		return this.messages >= 0;
	}

	String problem(String reader) {
		return "the inbox " + this.location + (isCounted() ? " holds " + this.messages : " may hold")
				+ " messages, but no " + reader + " reads it";
	}

}
