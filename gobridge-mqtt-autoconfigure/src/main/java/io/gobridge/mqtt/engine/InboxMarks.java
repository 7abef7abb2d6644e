package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreTransaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a mark for each inbox that may hold messages. The marks are kept outside the
 * inboxes, so that the loss of an inbox is noticed.
 * <p>
 * A mark is a key without a value in the embedded store. For a session that does not open
 * the embedded store, the mark is an empty file in the store directory. Failures are only
 * logged, since a full disk must not keep an inbox from draining.
 */
public final class InboxMarks {

	private static final Logger logger = LoggerFactory.getLogger(InboxMarks.class);

	private static final String TABLE = "inboxes";

	private static final String SUFFIX = ".has-inbox";

	private final StoreSettings settings;

	private final @Nullable EmbeddedStore embedded;

	public InboxMarks(StoreSettings settings, @Nullable EmbeddedStore embedded) {
		this.settings = settings;
		this.embedded = embedded;
	}

	/** The sessions that have a mark. */
	public Set<String> sessions() {
		Set<String> sessions = new TreeSet<>();
		try {
			if (this.embedded != null) {
				sessions.addAll(this.embedded.inspect(InboxMarks::keys, Set.<String>of()).join());
			}
			if (Files.isDirectory(this.settings.path())) {
				try (Stream<Path> files = Files.list(this.settings.path())) {
					files.map((file) -> String.valueOf(file.getFileName()))
						.filter((name) -> name.endsWith(SUFFIX))
						.map((name) -> this.settings.path().resolve(name.substring(0, name.lastIndexOf('.'))))
						.forEach((name) -> sessions.add(StoreSettings.sessionOf(name)));
				}
			}
		}
		catch (IOException | UncheckedIOException | CompletionException | IllegalArgumentException ex) {
			// Only log the failure. If the store cannot be opened, the session's start
			// reports the problem.
			logger.debug("The marks of inboxes in {} cannot be read", this.settings.path(), ex);
		}
		return sessions;
	}

	private static Set<String> keys(StoreTransaction transaction) {
		Set<String> keys = new TreeSet<>();
		transaction.forEachKey(TABLE, keys::add);
		return keys;
	}

	/** Sets or removes a mark. The returned future never fails. */
	public CompletableFuture<Void> update(String session, boolean marked) {
		Path file = file(session);
		try {
			if (!marked) {
				Files.deleteIfExists(file);
			}
			else if (this.embedded == null && Files.notExists(file)) {
				Files.createFile(file);
			}
		}
		catch (IOException ex) {
			warn(session, ex);
		}
		if (this.embedded == null) {
			return CompletableFuture.completedFuture(null);
		}
		return this.embedded.update((transaction) -> {
			if (!marked) {
				transaction.remove(TABLE, session);
			}
			else if (!transaction.contains(TABLE, session)) {
				transaction.put(TABLE, session, new byte[0]);
			}
		}).exceptionally((failure) -> {
			warn(session, failure);
			return null;
		});
	}

	/**
	 * Removes a mark, and waits until it is gone. Unlike {@link #update}, this method
	 * throws on failure.
	 */
	public void erase(String session) {
		if (this.embedded != null) {
			Futures.join(this.embedded.updateIfPresent((transaction) -> transaction.remove(TABLE, session)));
		}
		try {
			Files.deleteIfExists(file(session));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private Path file(String session) {
		return this.settings.path().resolve(this.settings.inbox(session).getFileName() + SUFFIX);
	}

	private void warn(String session, Throwable failure) {
		logger.warn("Session '{}': {} cannot record whether the inbox holds messages, so the next start may misjudge "
				+ "a missing inbox: {}", session, this.settings.path(), failure.toString());
	}

}
