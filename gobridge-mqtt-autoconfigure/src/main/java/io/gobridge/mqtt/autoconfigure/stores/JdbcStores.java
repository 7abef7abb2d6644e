package io.gobridge.mqtt.autoconfigure.stores;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryPoll;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxBroker;
import io.gobridge.mqtt.outbox.OutboxPoll;
import io.gobridge.mqtt.outbox.OutboxTable;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseGroup;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.retire.JdbcClaim;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreRule;
import io.gobridge.mqtt.store.StoreThreads;
import io.gobridge.mqtt.transaction.MissingDataSource;
import org.jspecify.annotations.Nullable;

/**
 * Ledger, dead letters and outboxes in their databases, shared by the sessions of an
 * application context. Opens no connection before the first operation. Has its own
 * threads to wait for the database; they end when idle.
 */
public final class JdbcStores implements DatabaseStores, AutoCloseable {

	private final SessionClock clock;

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

	private final RetryPoll retryWatch;

	private final OutboxPoll outboxWatch;

	private final OutboxTable outboxTable;

	/** Set when the first replicated session asks. */
	private volatile @Nullable Replica replica;

	/**
	 * Creates the stores. Outboxes stay in the application's database, since they take
	 * part in its transactions.
	 * @param dataSource the database of the other stores
	 * @param first runs before each operation on that one, on its thread
	 * @param ofApplication the application's database, if there is one
	 * @param firstThere runs before each operation on it
	 * @param application the name that dead letters are stored under
	 */
	public JdbcStores(DataSource dataSource, Runnable first, @Nullable DataSource ofApplication, Runnable firstThere,
			String application, SessionClock clock) {
		this.clock = clock;
		this.threads = new StoreThreads("gobridge-mqtt-jdbc-");
		this.dataSource = dataSource;
		this.first = first;
		this.application = application;
		this.store = new JdbcStore(dataSource, after(first, this.threads));
		// An outage of one database must not occupy the threads of the other.
		this.applicationStore = (ofApplication == null) ? null : (ofApplication == dataSource) ? this.store
				: new JdbcStore(ofApplication, after(firstThere, this.outboxThreads));
		this.ledger = new JdbcSubscriptionLedger(this.store);
		this.deadLetters = new JdbcDeadLetterStore(this.store, this.clock::nanoTime, application, true);
		JdbcStore ofOutboxes = Objects.requireNonNullElse(this.applicationStore, this.store);
		this.retryWatch = new RetryPoll(() -> forPolls(this.store), this.clock::nanoTime);
		this.outboxWatch = new OutboxPoll(() -> forPolls(ofOutboxes), this.clock);
		this.outboxTable = new OutboxTable(ofOutboxes.home(), this.clock);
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
		return new JdbcSubscriptionLedger(replica(keys).store());
	}

	@Override
	public LeaseCandidate lease(String clientId, String keys) {
		return lease(new ReplicaIdentity(clientId, this.application), keys);
	}

	/** For the test support, whose leases must not pass for those of the application. */
	public LeaseCandidate lease(ReplicaIdentity identity, String keys) {
		return replica(keys).leases().join(identity);
	}

	@Override
	public @Nullable DataSource replicaConnections() {
		Replica shared = this.replica;
		return (shared != null) ? shared.connections() : null;
	}

	private synchronized Replica replica(String keys) {
		Replica shared = this.replica;
		if (shared == null) {
			SharedConnections connections = new SharedConnections(unpooled(keys));
			shared = new Replica(connections, new LeaseGroup(connections, this.clock),
					new JdbcStore(connections, this.replicaThreads, connections::isReadCommitted));
			this.replica = shared;
		}
		return shared;
	}

	/** A replica polls over the connections that it holds anyway. */
	private JdbcStore forPolls(JdbcStore pooled) {
		Replica shared = this.replica;
		return (pooled == this.store && shared != null && shared.connections().isHeld()) ? shared.store() : pooled;
	}

	private DataSource unpooled(String keys) {
		DataSource unpooled = UnpooledDataSource.of(this.dataSource, this.first);
		if (unpooled == null) {
			throw new MqttConfigurationException(keys + "jdbc.url",
					"is missing, and the settings of the application's " + ClassNames.ofInstance(this.dataSource)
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
		return new JdbcRetryStore(this.store, this.retryWatch, owner);
	}

	@Override
	public Outbox outbox(OutboxChoice choice, String keys, @Nullable StoreRule rule) {
		if (this.applicationStore == null) {
			throw new MqttConfigurationException(keys + "publish.outbox.store",
					"is 'jdbc', but the application has no DataSource, whose transactions an outbox takes part in",
					"Configure spring.datasource.url; if there are several DataSources, mark one as @Primary. "
							+ MissingDataSource.BESIDE_R2DBC + ", so there you have to declare that bean.");
		}
		JdbcOutbox outbox = new JdbcOutbox(this.applicationStore, this.outboxWatch, this.outboxTable, choice.name(),
				choice.maxRecords(), keys, this.clock);
		if (rule != null) {
			outbox.sendsTo(new OutboxBroker(choice.name(), rule));
		}
		return outbox;
	}

	@Override
	public Supplier<Claim> claims(String name) {
		// One for all attempts: it has to see that an instance does not renew its own.
		JdbcLease lease = new JdbcLease(name, this.clock::nanoTime);
		return () -> new JdbcClaim(this.store, lease, this.clock);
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
		Replica shared = this.replica;
		if (shared != null) {
			shared.connections().close();
		}
	}

	/** What the replicated sessions share outside the pool. */
	private record Replica(SharedConnections connections, LeaseGroup leases, JdbcStore store) {
	}

}
