package io.gobridge.mqtt.autoconfigure.stores;

import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;

/**
 * The stores in a database. Separate from its implementation, so that nothing else needs
 * the JDBC classes.
 */
public interface DatabaseStores {

	SubscriptionLedger ledger();

	/**
	 * The same ledger for a replica, whose takeover must not wait for a connection pool.
	 * @param keys the prefix of the session's property keys
	 */
	SubscriptionLedger replicaLedger(String keys);

	/**
	 * Asks for the lease and the inbox of a client identifier.
	 * @param keys the prefix of the session's property keys
	 */
	LeaseCandidate lease(String clientId, String keys);

	/** The connections that the replicated sessions share, if there is such a session. */
	@Nullable DataSource replicaConnections();

	DeadLetterStore deadLetters();

	/**
	 * Keeps messages to be handled again later.
	 * @param owner who owns the messages
	 */
	RetryStore retries(String owner);

	/**
	 * Creates an outbox.
	 * @param keys the prefix of the session's property keys
	 * @param rule decides whether a replica may send it; {@code null} for other sessions
	 */
	Outbox outbox(OutboxChoice choice, String keys, @Nullable StoreRule rule);

	/**
	 * For something that one instance has at a time.
	 * @param name what it is, up to 200 characters
	 * @return asks for it, and waits for the answer
	 */
	Supplier<Claim> claims(String name);

}
