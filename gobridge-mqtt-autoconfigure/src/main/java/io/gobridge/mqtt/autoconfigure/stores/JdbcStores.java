package io.gobridge.mqtt.autoconfigure.stores;

import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.retire.JdbcClaim;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreThreads;

/**
 * Ledger, dead letters and outboxes in the application's database, shared by the sessions
 * of an application context. Opens no connection before the first operation. Has its own
 * threads to wait for the database; they end when idle.
 */
public final class JdbcStores implements DatabaseStores, AutoCloseable {

	private final StoreThreads threads;

	private final JdbcStore store;

	private final SubscriptionLedger ledger;

	private final DeadLetterStore deadLetters;

	/**
	 * Creates the stores.
	 * @param dataSource the database
	 * @param first runs before each operation, on its thread
	 * @param application the name that dead letters are stored under
	 */
	public JdbcStores(DataSource dataSource, Runnable first, String application) {
		this.threads = new StoreThreads("gobridge-mqtt-jdbc-");
		this.store = new JdbcStore(dataSource, (task) -> this.threads.execute(() -> {
			first.run();
			task.run();
		}));
		this.ledger = new JdbcSubscriptionLedger(this.store);
		this.deadLetters = new JdbcDeadLetterStore(this.store, SessionClock.SYSTEM::nanoTime, application, true);
	}

	@Override
	public SubscriptionLedger ledger() {
		return this.ledger;
	}

	@Override
	public DeadLetterStore deadLetters() {
		return this.deadLetters;
	}

	@Override
	public RetryStore retries(String owner) {
		return new JdbcRetryStore(this.store, owner);
	}

	@Override
	public Outbox outbox(OutboxChoice choice, String keys) {
		return new JdbcOutbox(this.store, choice.name(), choice.maxRecords(), keys, SessionClock.SYSTEM);
	}

	@Override
	public Supplier<Claim> claims(String name) {
		// One for all attempts: it has to see that an instance does not renew its own.
		JdbcLease lease = new JdbcLease(name, SessionClock.SYSTEM::nanoTime);
		return () -> new JdbcClaim(this.store, lease, SessionClock.SYSTEM);
	}

	/**
	 * Gives submitted operations some time to finish. The DataSource is closed after
	 * this.
	 */
	@Override
	public void close() {
		this.threads.close();
	}

}
