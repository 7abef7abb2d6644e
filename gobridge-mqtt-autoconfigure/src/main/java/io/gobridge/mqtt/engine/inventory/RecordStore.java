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
 * An embedded store or a database with the records of all owners, whatever the sessions
 * are configured to use. Methods block; {@code toString()} names it in messages.
 */
public interface RecordStore {

	/** Counts the messages. Creates nothing. */
	List<RecordGroup> groups();

	/** The owners that have retries. Creates nothing. */
	Collection<String> retryOwners();

	/** Reads the given histories, and all others unless the store is shared. */
	Map<LedgerIdentity, LedgerHistory> histories(Collection<LedgerIdentity> identities);

	/**
	 * Records whose history this is, if applications share the store.
	 * @return whether the history had no owner before
	 */
	default boolean recordOwner(LedgerIdentity identity, String application, String clientId) {
		return false;
	}

	/** The client ids that {@link #recordOwner} has recorded for an application. */
	default Map<LedgerIdentity, String> clientIds(String application) {
		return Map.of();
	}

	void deleteHistory(LedgerIdentity identity);

	/** Runs work on its ledger, if it has one that can hold pauses. */
	default void withSharedLedger(Consumer<SubscriptionLedger> work) {
	}

	/** The dead letters of exactly one application. */
	DeadLetterStore deadLetters(@Nullable String application);

	RetryStore retries(String owner);

	/** An outbox without a limit. */
	Outbox outbox(String name);

	/** The identifiers of the messages in an outbox. */
	Set<String> outboxIds(String name);

	/**
	 * Gives a group a new key in place.
	 * @return {@code false} if its messages have to be moved one by one instead
	 */
	default boolean rename(RecordGroup group, String key, String application) {
		return false;
	}

	/** Whether this instance has yet to take it over from another one. */
	default boolean isAwaited() {
		return false;
	}

}
