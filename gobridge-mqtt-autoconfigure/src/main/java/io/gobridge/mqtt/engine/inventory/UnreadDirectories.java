package io.gobridge.mqtt.engine.inventory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.InboxName;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches the store directory of the provided sessions for inboxes that no session has
 * open. Reads each inbox once, and caches the result. Thread-safe.
 */
final class UnreadDirectories {

	private static final Logger logger = LoggerFactory.getLogger(UnreadDirectories.class);

	private final StoreAssignment provided;

	private final SessionSet<SessionEngine> sessions;

	/**
	 * Whether no configured session uses this directory. Only then are the inboxes of
	 * former configured sessions reported here; otherwise {@link UnclaimedInboxes}
	 * reports them.
	 */
	private final boolean alone;

	/**
	 * The running and finished reads, by inbox. A read locks the inbox, and the inbox's
	 * session could not start meanwhile. A session that is added again therefore waits
	 * for the read to end.
	 */
	private final Map<Path, CompletableFuture<@Nullable UnreadInbox>> reads = new ConcurrentHashMap<>();

	UnreadDirectories(StoreInventory inventory, SessionSet<SessionEngine> sessions) {
		this.provided = inventory.provided();
		this.sessions = sessions;
		Path directory = this.provided.directory().path();
		this.alone = inventory.sessions()
			.stream()
			.noneMatch((session) -> inventory.assignment(session).directory().path().equals(directory));
		sessions.watch(this::forget, this::forget);
	}

	private void forget(SessionEngine engine) {
		Optional.ofNullable(this.reads.remove(InboxName.directory(engine.settings())))
			.ifPresent(CompletableFuture::join);
	}

	/**
	 * Deletes an inbox.
	 * @param first runs under the inbox's lock, before any file is deleted
	 */
	void delete(Path inbox, Runnable first) {
		exclusively(inbox, () -> StoreDirectory.delete(inbox, first));
	}

	/**
	 * Changes an inbox. The change is registered in {@link #reads}, so that a returning
	 * session waits for it, and no concurrent read creates a deleted directory again.
	 */
	void exclusively(Path inbox, Runnable change) {
		CompletableFuture<@Nullable UnreadInbox> done = new CompletableFuture<>();
		try {
			Optional.ofNullable(this.reads.put(inbox, done)).ifPresent(CompletableFuture::join);
			change.run();
		}
		finally {
			this.reads.remove(inbox, done);
			done.complete(null);
		}
	}

	/** Whether another process has locked the directory. */
	boolean isAwaited() {
		return this.provided.directory().store().isRefusing();
	}

	/**
	 * Whether the provided sessions keep their inboxes in this directory, rather than in
	 * a database.
	 */
	boolean isHome() {
		return !this.provided.settings().isReplicated();
	}

	/** Returns the inboxes that may hold messages. */
	List<UnreadInbox> find() {
		List<Path> inboxes = withSegments(this::isUnread);
		this.reads.entrySet().removeIf((read) -> read.getValue().isDone() && !inboxes.contains(read.getKey()));
		return inboxes.stream().flatMap((inbox) -> Stream.ofNullable(readOnce(inbox))).toList();
	}

	/**
	 * Returns the arrival time of the oldest message in each provided session's inbox,
	 * except for the given sessions.
	 */
	Map<String, Instant> arrivals(Set<String> except) {
		Map<String, Instant> arrivals = new HashMap<>();
		for (Path inbox : withSegments((each) -> sessionOf(each) != null && !except.contains(sessionOf(each)))) {
			UnreadInbox content = readOnce(inbox);
			Instant oldest = (content != null) ? content.oldest() : Instant.EPOCH;
			if (oldest != null) {
				arrivals.put(Objects.requireNonNull(sessionOf(inbox)), oldest);
			}
		}
		return arrivals;
	}

	private List<Path> withSegments(Predicate<Path> wanted) {
		return UnclaimedInboxes.neighbours(InboxName.directory(this.provided.settings()))
			.stream()
			.filter(wanted)
			.filter(Inbox::hasSegments)
			.toList();
	}

	private static @Nullable String sessionOf(Path inbox) {
		return InboxName.providedSession(StoreSettings.sessionOf(inbox));
	}

	private boolean isUnread(Path inbox) {
		return !isAwaited() && (sessionOf(inbox) != null || this.alone) && !isRead(inbox);
	}

	/** Whether an inbox belongs to a provided session that exists now. */
	boolean isRead(Path inbox) {
		String session = sessionOf(inbox);
		SessionEngine engine = (session != null && isHome()) ? this.sessions.find(session) : null;
		return engine != null && engine.settings().provided();
	}

	/**
	 * Reads an inbox, or returns the cached result. Returns {@code null} if the inbox is
	 * in use.
	 */
	private @Nullable UnreadInbox readOnce(Path inbox) {
		CompletableFuture<@Nullable UnreadInbox> read = new CompletableFuture<>();
		CompletableFuture<@Nullable UnreadInbox> earlier = this.reads.putIfAbsent(inbox, read);
		if (earlier != null) {
			return earlier.join();
		}
		UnreadInbox content = null;
		try {
			// Check for the inbox's session only after registering the read. A session
			// that is added meanwhile is then either seen here or waits for the read.
			if (isUnread(inbox) && Inbox.hasSegments(inbox)) {
				content = UnreadInbox.read(inbox.toString(), sessionOf(inbox), inbox, this.provided.settings());
			}
		}
		catch (StoreException ex) {
			logger.debug("The inbox {} cannot be counted", inbox, ex);
			content = (ex.getKind() != StoreException.Kind.IN_USE)
					? UnreadInbox.unreadable(inbox.toString(), sessionOf(inbox)) : null;
		}
		finally {
			if (content == null || !content.isCounted()) {
				this.reads.remove(inbox, read);
			}
			read.complete(content);
		}
		return content;
	}

}
