package io.gobridge.mqtt.engine;

import java.nio.file.Path;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link StoreRule} to the inboxes on disk that a session uses or imports.
 *
 * @param rule {@code null} for an internal session, which has no inbox
 */
public record DiskInboxCheck(EngineSettings settings, @Nullable StoreRule rule) {

	/** Returns why the session's inbox would not last, or {@code null}. */
	@Nullable StoreException refusal() {
		return (this.rule != null && this.settings.router().inbox().enabled() && !this.settings.isReplicated())
				? this.rule.refusalOfDisk(EmbeddedStores.canonical(InboxName.directory(this.settings))) : null;
	}

	/** Fails if the session's inbox would not last. */
	void checkDisk() {
		StoreException refusal = refusal();
		if (refusal != null) {
			throw refusal;
		}
	}

	/** Fails if an import must not move messages into the session's inbox. */
	public void checkTarget() {
		checkDisk();
		checkOwner(InboxName.directory(this.settings));
	}

	/** Fails if a closed inbox holds messages that the session must not take. */
	public void checkOwner(Path inbox) {
		if (this.rule != null && Inbox.hasSegments(inbox)) {
			this.rule.checkOwner(inbox, StoreSettings.sessionOf(inbox), () -> backlog(this.settings, inbox));
		}
	}

	static long backlog(EngineSettings settings, Path inbox) {
		if (!Inbox.hasSegments(inbox)) {
			return 0;
		}
		try (ClosedInbox closed = settings.openInbox(inbox)) {
			return closed.backlog();
		}
	}

}
