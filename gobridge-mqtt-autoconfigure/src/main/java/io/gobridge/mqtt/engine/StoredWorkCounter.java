package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.retire.StoredWork;
import io.gobridge.mqtt.router.support.RetryLater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the unfinished messages of a session. Asks the stores, since the gauges of a
 * session that is not running are zero or out of date.
 */
record StoredWorkCounter(SessionAssembly session) {

	private static final Logger logger = LoggerFactory.getLogger(StoredWorkCounter.class);

	/**
	 * Limits the wait for a count, since an unavailable database must not hold up the
	 * purge of a session.
	 */
	private static final Duration TIMEOUT = Duration.ofSeconds(5);

	StoredWork count() {
		CompletableFuture<Long> retries = countRetries().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
		CompletableFuture<Long> outbox = countOutbox().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
		return new StoredWork(await(retries), await(outbox), countInbox());
	}

	private CompletableFuture<Long> countRetries() {
		RetryLater retries = this.session.base.store.retries();
		if (retries == null) {
			return CompletableFuture.completedFuture(0L);
		}
		// With a limit of 0, take() returns no retries, but still counts them.
		Instant now = this.session.base.clock.now();
		return retries.store().take(now, now, now, 0).thenApply(RetryStore.Taken::records);
	}

	private CompletableFuture<Long> countOutbox() {
		Outbox outbox = this.session.base.store.outbox();
		return (outbox != null) ? outbox.size().thenApply(Outbox.Size::records) : CompletableFuture.completedFuture(0L);
	}

	private @Nullable Long countInbox() {
		if (this.session.inbound.router.inbox() != null) {
			return this.session.inbound.router.backlog();
		}
		if (Inbox.hasSegments(InboxName.directory(this.session.base.settings))) {
			// The count is unknown: opening the closed inbox would lock it, and fail a
			// concurrent start of the session.
			return null;
		}
		return 0L;
	}

	private @Nullable Long await(CompletableFuture<Long> count) {
		try {
			return count.join();
		}
		catch (RuntimeException ex) {
			logger.debug("Session '{}': a store could not be counted", this.session.session.name(), ex);
			return null;
		}
	}

}
