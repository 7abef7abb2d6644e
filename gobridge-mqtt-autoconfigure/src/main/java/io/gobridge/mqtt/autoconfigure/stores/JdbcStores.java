package io.gobridge.mqtt.autoconfigure.stores;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.LeaseCandidate;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.retire.JdbcClaim;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreThreads;
import org.jspecify.annotations.Nullable;

/**
 * Ledger, dead letters and outboxes in their databases, shared by the sessions of an
 * application context. Opens no connection before the first operation. Has its own
 * threads to wait for the database; they end when idle.
 */
public final class JdbcStores implements DatabaseStores, AutoCloseable {

	private final StoreThreads threads;

	private final StoreThreads outboxThreads = new StoreThreads("gobridge-mqtt-jdbc-outbox-");

	/** The others may all be waiting for the pool. */
	private final StoreThreads replicaThreads = new StoreThreads("gobridge-mqtt-jdbc-ledger-");

	private final JdbcStore store;

	/** The application's database, for outboxes. */
	private final @Nullable JdbcStore applicationStore;

	private final DataSource dataSource;

	private final Runnable first;

	private final String application;

	private final SubscriptionLedger ledger;

	private final DeadLetterStore deadLetters;

	/**
	 * Creates the stores of one database.
	 * @param dataSource the database
	 * @param first runs before each operation, on its thread
	 * @param application the name that dead letters are stored under
	 */
	public JdbcStores(DataSource dataSource, Runnable first, String application) {
		this(dataSource, first, dataSource, first, application);
	}

	/**
	 * Creates the stores. Outboxes stay in the application's database, since they take
	 * part in its transactions.
	 * @param ofApplication that database, if there is one
	 * @param firstThere runs before each operation on it
	 */
	public JdbcStores(DataSource dataSource, Runnable first, @Nullable DataSource ofApplication, Runnable firstThere,
			String application) {
		this.threads = new StoreThreads("gobridge-mqtt-jdbc-");
		this.dataSource = dataSource;
		this.first = first;
		this.application = application;
		this.store = new JdbcStore(dataSource, after(first, this.threads));
		// An outage of one database must not occupy the threads of the other.
		this.applicationStore = (ofApplication == null) ? null : (ofApplication == dataSource) ? this.store
				: new JdbcStore(ofApplication, after(firstThere, this.outboxThreads));
		this.ledger = new JdbcSubscriptionLedger(this.store);
		this.deadLetters = new JdbcDeadLetterStore(this.store, SessionClock.SYSTEM::nanoTime, application, true);
	}

	private static Executor after(Runnable first, Executor threads) {
		return (task) -> threads.execute(() -> {
			first.run();
			task.run();
		});
	}

	@Override
	public SubscriptionLedger ledger() {
		return this.ledger;
	}

	@Override
	public SubscriptionLedger replicaLedger(String keys) {
		return new JdbcSubscriptionLedger(new JdbcStore(unpooled(keys), this.replicaThreads));
	}

	@Override
	public LeaseCandidate lease(String clientId, String keys) {
		return new LeaseCandidate(unpooled(keys), new ReplicaIdentity(clientId, this.application), SessionClock.SYSTEM);
	}

	private DataSource unpooled(String keys) {
		DataSource unpooled = UnpooledDataSource.of(this.dataSource, this.first);
		if (unpooled == null) {
			throw new MqttConfigurationException(keys + "jdbc.url",
					"is missing, and the settings of the application's " + this.dataSource.getClass().getSimpleName()
							+ " cannot be copied: the lease and the inbox need connections outside its pool",
					"Set it, with jdbc.username and jdbc.password. It may name the application's own database.");
		}
		return unpooled;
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
		if (this.applicationStore == null) {
			throw new MqttConfigurationException(keys + "publish.outbox.store",
					"is 'jdbc', but the application has no DataSource, whose transactions an outbox takes part in",
					"Configure spring.datasource.url; if there are several DataSources, mark one as @Primary.");
		}
		return new JdbcOutbox(this.applicationStore, choice.name(), choice.maxRecords(), keys, SessionClock.SYSTEM);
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
		this.outboxThreads.close();
		this.replicaThreads.close();
	}

}
