package io.gobridge.mqtt.engine.inventory;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.Outbox;
import org.jspecify.annotations.Nullable;

/**
 * Access to all records in one embedded store or database, whichever session or
 * application owns them: dead letters, retries, outbox messages, and the ledger with each
 * session's subscription history. Methods block; {@code toString()} names the store in
 * log messages.
 */
public interface RecordStore {

	/** Counts the messages by type and owner. Creates no file or table. */
	List<RecordGroup> groups();

	/** Returns the owners that have stored retries. Creates no file or table. */
	Collection<String> retryOwners();

	/**
	 * Reads subscription histories. A database, which applications may share, returns
	 * only the given ones; an embedded store returns all.
	 */
	Map<LedgerIdentity, LedgerHistory> histories(Collection<LedgerIdentity> identities);

	/**
	 * Records the application and client identifier of a subscription history.
	 * @return whether the history had no owner before
	 */
	boolean recordOwner(LedgerIdentity identity, String application, String clientId);

	/** The client ids that {@link #recordOwner} has recorded for an application. */
	Map<LedgerIdentity, String> clientIds(String application);

	/** Deletes the owner that {@link #recordOwner} has recorded for a history. */
	void deleteOwner(LedgerIdentity identity, String application);

	/** Whether a session has recorded its subscriptions under this identity. */
	boolean hasHistory(LedgerIdentity identity);

	void deleteHistory(LedgerIdentity identity);

	/**
	 * If this store is a database, passes its ledger to the callback. Unlike an embedded
	 * ledger, such a ledger can also hold route pauses.
	 */
	default void withSharedLedger(Consumer<SubscriptionLedger> work) {
	}

	/**
	 * Returns the dead letters of exactly one application. For {@code null}, these are
	 * the dead letters that were stored without an application. An embedded store ignores
	 * the argument, and returns all its dead letters.
	 */
	DeadLetterStore deadLetters(@Nullable String application);

	RetryStore retries(String owner);

	/** Returns the outbox with this name, without a limit on its size. */
	Outbox outbox(String name);

	/** The identifiers of the messages in an outbox. */
	Set<String> outboxIds(String name);

	/**
	 * Assigns a group's messages to another key within this store, without copying them.
	 * @return {@code false} if the messages have to be moved one by one instead
	 */
	default boolean rename(RecordGroup group, String key, String application) {
		return false;
	}

	/**
	 * Whether another process still has the store's lock, so that this process cannot use
	 * the store yet.
	 */
	default boolean isAwaited() {
		return false;
	}

}
