package io.gobridge.mqtt.autoconfigure.stores;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.DormantDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.TopicDeadLetterStore;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.engine.ProvidedDirectory;
import io.gobridge.mqtt.engine.RetryChoice;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.engine.StoreSettings;
import io.gobridge.mqtt.engine.Takeover;
import io.gobridge.mqtt.engine.inventory.StoreAssignment;
import io.gobridge.mqtt.ledger.ClusterLedger;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.pause.PauseStores;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.retire.Claim;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreOwner;
import io.gobridge.mqtt.store.StoreRule;
import io.gobridge.mqtt.store.StoreThreads;
import io.gobridge.mqtt.transaction.MissingDataSource;
import org.jspecify.annotations.Nullable;

/**
 * Creates the stores in which the sessions of one application context keep things across
 * restarts, and releases them when the context is closed. Safe for any thread.
 */
public final class SessionStores implements AutoCloseable {

	private final Supplier<@Nullable DatabaseStores> database;

	private final @Nullable ApplicationStores application;

	private final Function<EngineSettings, StoreRule.Declaration> declarations;

	private final ReentrantLock lock = new ReentrantLock();

	/** By canonical directory. */
	private final Map<Path, EmbeddedStores.Use> uses = new LinkedHashMap<>();

	/** By location, so that a store shared by several sessions is listed once. */
	private final Map<String, DeadLetterStore> deadLetters = new LinkedHashMap<>();

	private final List<StoreAssignment> assignments = new CopyOnWriteArrayList<>();

	private final StoreThreads threads = new StoreThreads("gobridge-mqtt-dead-letters-");

	private final StoreThreads pauseThreads = new StoreThreads("gobridge-mqtt-pauses-");

	/** Stands for all provided sessions. */
	private volatile @Nullable StoreAssignment expected;

	/**
	 * Creates it without opening anything.
	 * @param application has the beans that replace our stores
	 */
	public SessionStores(Supplier<@Nullable DatabaseStores> database, @Nullable ApplicationStores application) {
		this(database, application, (settings) -> StoreRule.Declaration.NONE);
	}

	/**
	 * The same for sessions that are built from properties.
	 * @param declarations what those say about a session's stores
	 */
	public SessionStores(Supplier<@Nullable DatabaseStores> database, @Nullable ApplicationStores application,
			Function<EngineSettings, StoreRule.Declaration> declarations) {
		this.declarations = declarations;
		this.database = database;
		this.application = application;
	}

	/**
	 * Creates the stores of a session. Opens nothing.
	 * @throws MqttConfigurationException if a store has to be in a database and there is
	 * none
	 */
	public SessionStore of(EngineSettings settings) {
		this.lock.lock();
		try {
			Selection selection = new Selection(settings);
			StoreAssignment assignment = selection.assign(selection.lease());
			this.assignments.add(assignment);
			return assignment.store();
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Tells the sessions which of them share a directory, and starts opening the stores
	 * of those that start with the context.
	 * @param owners whose directory it is, given the sessions that share it
	 */
	public void share(SessionEngines engines, Function<List<SessionEngine>, StoreOwner> owners) {
		Map<Path, List<SessionEngine>> byDirectory = SessionEngines
			.byDirectory(engines.all().stream().filter((engine) -> !engine.settings().isReplicated()).toList());
		EngineSettings blueprint = engines.blueprint();
		this.lock.lock();
		try {
			if (blueprint != null && !blueprint.isReplicated()) {
				Selection provided = new Selection(blueprint);
				List<SessionEngine> sessions = Objects.requireNonNullElse(byDirectory.remove(provided.directory.path()),
						List.of());
				engines.keep(new ProvidedDirectory(provided.directory, owners.apply(sessions), blueprint,
						provided.needsEmbedded(), provided.rule), sessions);
			}
			byDirectory.forEach((path, sessions) -> Takeover.arrange(Objects.requireNonNull(this.uses.get(path)),
					owners.apply(sessions), sessions, engines::isAutomatic, null));
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Chooses the stores of the provided sessions before any of those exists, so that
	 * their dead letters can be read without one.
	 */
	public void expect(EngineSettings blueprint) {
		this.lock.lock();
		try {
			StoreAssignment assignment = new Selection(blueprint).assign(null);
			assignment.release();
			this.expected = assignment;
		}
		finally {
			this.lock.unlock();
		}
	}

	/** The stores of every provided session, or {@code null} without a provider. */
	public @Nullable StoreAssignment expected() {
		return this.expected;
	}

	/** Forgets a session that has left, or could not be built. Its data stays. */
	public void release(EngineSettings settings) {
		// By name, which includes the assignments of its purges.
		Predicate<StoreAssignment> own = (assignment) -> assignment.session().equals(settings.session().name());
		this.assignments.stream().filter(own).forEach(StoreAssignment::release);
		this.assignments.removeIf(own);
	}

	/** The stores of the present sessions. */
	public List<StoreAssignment> assignments() {
		return List.copyOf(this.assignments);
	}

	/**
	 * Asks for the right to end a session, which others can only have if they share the
	 * ledger.
	 */
	public Supplier<Claim> claims(EngineSettings settings) {
		SessionSettings session = settings.session();
		return (settings.stores().ledger() == LedgerStorage.JDBC)
				? database(session, "ledger.store").claims(JdbcSubscriptionLedger.retirementLease(identity(settings)))
				: () -> Claim.ALONE;
	}

	/**
	 * The stores that can be read, each once.
	 */
	public List<DeadLetterStore> deadLetters() {
		this.lock.lock();
		try {
			return List.copyOf(this.deadLetters.values());
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * The threads that read them.
	 */
	public Executor threads() {
		return this.threads;
	}

	@Override
	public void close() {
		this.threads.close();
		this.pauseThreads.close();
		if (this.application != null) {
			this.application.close();
		}
		this.lock.lock();
		try {
			this.uses.values().forEach(EmbeddedStores.Use::close);
		}
		finally {
			this.lock.unlock();
		}
	}

	private LedgerIdentity identity(EngineSettings settings) {
		SessionSettings session = settings.session();
		String clusterId = settings.stores().clusterId();
		try {
			// Also in a cluster, whose ledger reads the history of each address.
			List<LedgerIdentity> addresses = session.addresses()
				.stream()
				.map((url) -> LedgerIdentity.of(url, session.clientId()))
				.toList();
			return (clusterId != null)
					? LedgerIdentity.ofCluster(settings.origin().clusterScope() + clusterId, session.clientId())
					: addresses.get(0);
		}
		catch (IllegalArgumentException ex) {
			throw new MqttConfigurationException(SessionSettings.prefix(session.name()) + "url",
					"is " + session.addresses().stream().map(BrokerAddress::shown).toList() + ": " + ex.getMessage(),
					"Set the address of the broker, for example mqtt://localhost:1883.");
		}
	}

	private DatabaseStores database(SessionSettings session, String key) {
		DatabaseStores stores = this.database.get();
		String prefix = SessionSettings.prefix(session.name());
		boolean exclusive = session.mode() == SessionMode.EXCLUSIVE && key.equals("inbox.store");
		String cause = prefix + (exclusive ? "session.mode" : key);
		String value = exclusive ? "is 'exclusive', which keeps the lease and the inbox in a database" : "is 'jdbc'";
		if (stores == null && this.application != null && this.application.hasOnlyR2dbc()) {
			throw new MqttConfigurationException(cause, value + ", but " + MissingDataSource.BESIDE_R2DBC,
					key.equals("publish.outbox.store") ? "Declare a DataSource bean, or set it to embedded."
							: "Set " + prefix
									+ "jdbc.url, jdbc.username and jdbc.password. That needs the JDBC driver and "
									+ "spring-boot-starter-jdbc.");
		}
		if (stores == null && key.equals("inbox.store")) {
			throw new MqttConfigurationException(cause,
					value + (exclusive ? "" : ", as preset=replicated sets it")
							+ ", but there is no DataSource to be used",
					"Add spring-boot-starter-jdbc and configure spring.datasource.url or gobridge.mqtt.jdbc.url; if "
							+ "there are several DataSources, mark one as @Primary.");
		}
		if (stores == null) {
			throw new MqttConfigurationException(cause, value + ", but there is no DataSource to be used",
					"Add spring-boot-starter-jdbc and configure spring.datasource.url; if there are several "
							+ "DataSources, mark one as @Primary. Or set it to embedded.");
		}
		return stores;
	}

	/** Selects the stores of one session. Used with the lock held. */
	private final class Selection {

		private final EngineSettings settings;

		private final SessionSettings session;

		private final StoreSettings stores;

		private final String prefix;

		private final boolean durable;

		private final @Nullable DeadLetterStore deadLetterBean;

		private final @Nullable SubscriptionLedger ledgerBean;

		private final EmbeddedStores.Use directory;

		private final StoreRule rule;

		Selection(EngineSettings settings) {
			this.settings = settings;
			this.session = settings.session();
			this.stores = settings.stores();
			this.prefix = settings.origin().keys().common();
			this.durable = this.session.mode().isDurable();
			ApplicationStores beans = SessionStores.this.application;
			String configured = SessionSettings.configured(this.session.name());
			// A bean replaces neither a topic nor none, which were configured on purpose.
			this.deadLetterBean = (beans != null && this.stores.deadLetters().isStore()) ? beans.deadLetters(configured)
					: null;
			this.ledgerBean = (beans != null && this.durable) ? beans.ledger(configured) : null;
			this.rule = new StoreRule(this.session.name(), this.prefix, settings.provided(), settings.broker(),
					SessionStores.this.declarations.apply(settings),
					this.ledgerBean != null || (this.durable && this.stores.ledger() == LedgerStorage.JDBC));
			this.directory = SessionStores.this.uses.computeIfAbsent(EmbeddedStores.canonical(this.stores.path()),
					(path) -> EmbeddedStores.use(path, this.prefix));
		}

		@Nullable LeaseCandidate lease() {
			return this.settings.isReplicated()
					? database(this.session, "inbox.store").lease(this.settings.origin().storageKey(), this.prefix)
					: null;
		}

		StoreAssignment assign(@Nullable LeaseCandidate lease) {
			if (lease != null && this.ledgerBean == null) {
				lease.includeLedger();
			}
			SubscriptionLedger ledger = ledger();
			PauseStores pauses = PauseStores.of(this.directory.path(), this.prefix, SessionStores.this.pauseThreads,
					(this.ledgerBean != null || this.stores.ledger() == LedgerStorage.JDBC) ? ledger : null,
					this.settings.origin().storageKey());
			if (ledger != null) {
				ledger = new ClusterLedger(ledger,
						(this.stores.clusterId() != null) ? this.session.addresses() : List.of(),
						this.session.clientId());
			}
			LedgerIdentity identity = this.durable ? identity(this.settings) : null;
			LedgerIdentity earlier = this.durable
					? LedgerIdentity.earlier(this.session.addresses().get(0), this.session.clientId()) : null;
			boolean openAtStart = needsEmbedded() || (this.durable && this.settings.outbox().isEmbedded());
			Outbox outbox = outbox();
			if (lease != null && this.settings.provided() && outbox instanceof JdbcOutbox shared) {
				shared.createsLeaseIf(lease::isConfirmed);
			}
			SessionStore store = new SessionStore(ledger, identity, earlier, deadLetters(), reserve(),
					openAtStart ? this.directory.store() : null, outbox, retries(), pauses, lease, this.rule);
			if (this.stores.deadLetters() == DeadLetterStorage.NONE) {
				// Dead letters that were stored earlier stay listed.
				embeddedDeadLetters();
			}
			return new StoreAssignment(this.settings, store, this.deadLetterBean, this.ledgerBean != null,
					this.directory);
		}

		/** Whether a durable session has its ledger or its dead letters there. */
		private boolean needsEmbedded() {
			return this.durable
					&& ((this.deadLetterBean == null && this.stores.deadLetters() == DeadLetterStorage.EMBEDDED)
							|| (this.ledgerBean == null && this.stores.ledger() == LedgerStorage.EMBEDDED));
		}

		private @Nullable SubscriptionLedger ledger() {
			if (this.ledgerBean != null || !this.durable) {
				return this.ledgerBean;
			}
			if (this.stores.ledger() == LedgerStorage.JDBC) {
				DatabaseStores database = database(this.session,
						this.settings.isReplicated() ? "inbox.store" : "ledger.store");
				return this.settings.isReplicated() ? database.replicaLedger(this.prefix) : database.ledger();
			}
			refuseIfShared("ledger.store", "jdbc");
			return new EmbeddedSubscriptionLedger(this.directory.store());
		}

		private SessionStore.DeadLetterSource deadLetters() {
			DeadLetterStore bean = this.deadLetterBean;
			if (bean != null) {
				if (!SessionStores.this.deadLetters.containsValue(bean)) {
					SessionStores.this.deadLetters.put("own:" + this.session.name(), bean);
				}
				return (operations) -> bean;
			}
			return switch (this.stores.deadLetters()) {
				case EMBEDDED -> {
					refuseIfShared("dead-letter.store", "jdbc, topic or none");
					DeadLetterStore store = embeddedDeadLetters();
					yield (operations) -> store;
				}
				case JDBC -> {
					DeadLetterStore store = database(this.session, "dead-letter.store").deadLetters();
					SessionStores.this.deadLetters.putIfAbsent("jdbc", store);
					yield (operations) -> store;
				}
				case TOPIC ->
					(operations) -> new TopicDeadLetterStore(this.stores.deadLetterTopic(), operations, this.prefix);
				case NONE -> (operations) -> null;
			};
		}

		/**
		 * Takes dead letters that another store will never accept. Creates nothing before
		 * the first of them.
		 */
		private @Nullable DeadLetterStore reserve() {
			boolean reserved = this.deadLetterBean != null || this.stores.deadLetters() == DeadLetterStorage.TOPIC
					|| this.stores.deadLetters() == DeadLetterStorage.JDBC;
			// The disk of a replica may vanish with it.
			return (reserved && !this.settings.isReplicated()) ? embeddedDeadLetters() : null;
		}

		private DeadLetterStore embeddedDeadLetters() {
			DeadLetterStore store = new EmbeddedDeadLetterStore(this.directory.store(), this.stores.maxDeadLetters(),
					this.prefix);
			if (!needsEmbedded()) {
				boolean primary = this.deadLetterBean == null
						&& this.stores.deadLetters() == DeadLetterStorage.EMBEDDED;
				store = new DormantDeadLetterStore(store, this.directory.path(),
						() -> primary && this.directory.store().isRefusing());
			}
			SessionStores.this.deadLetters.putIfAbsent("embedded:" + this.directory.path(), store);
			return store;
		}

		private @Nullable Outbox outbox() {
			OutboxChoice choice = this.settings.outbox();
			return switch (choice.store()) {
				case NONE -> null;
				case EMBEDDED -> {
					refuseIfShared("publish.outbox.store", "jdbc or none");
					yield new EmbeddedOutbox(this.directory.store(), choice.name(), choice.maxRecords(), this.prefix,
							this.directory.outbox(choice.name()));
				}
				case JDBC -> database(this.session, "publish.outbox.store").outbox(choice, this.prefix,
						this.settings.isReplicated() ? this.rule : null);
			};
		}

		/**
		 * Messages to be handled again wait in the store of the dead letters.
		 */
		private @Nullable RetryLater retries() {
			RetryChoice choice = this.settings.retries();
			boolean embedded = this.stores.deadLetters() == DeadLetterStorage.EMBEDDED;
			if (choice == null || (embedded && this.settings.isReplicated())) {
				return null;
			}
			// It opens nothing until there is something to store.
			RetryStore store = embedded ? new EmbeddedRetryStore(this.directory.store(), choice.owner())
					: database(this.session, "dead-letter.store").retries(choice.owner());
			return new RetryLater(store, choice.delays(), choice.maxRecords());
		}

		/**
		 * The next leader would not find what this one has stored.
		 */
		private void refuseIfShared(String key, String others) {
			if (this.settings.isReplicated()) {
				throw new MqttConfigurationException(this.prefix + key,
						"is 'embedded', a file of this instance, but the instances that take turns with "
								+ ((this.session.mode() == SessionMode.EXCLUSIVE) ? "an exclusive" : "a replicated")
								+ " session have to share it",
						"Set it to " + others + ".");
			}
		}

	}

}
