package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationListener;

/**
 * Warns once about stored records that no session reads, as after a rename, and keeps
 * watching for abandoned inboxes and the records of removed sessions. Has its own
 * threads, so that an unavailable database does not delay the start.
 */
public final class UnclaimedRecordsReporter implements ApplicationListener<MqttSessionConnectedEvent>, AutoCloseable {

	/**
	 * The pause between two checks of the inboxes. It is at least the duration of a
	 * lease.
	 */
	static final Duration WATCH_INTERVAL = Duration.ofSeconds(3);

	private static final Logger logger = LoggerFactory.getLogger(UnclaimedRecordsReporter.class);

	private static final Duration RETRY = Duration.ofSeconds(10);

	private static final int CLOSE_MILLIS = 1000;

	private final SessionClock clock;

	private final StoreInventory inventory;

	private final boolean usesDatabase;

	private final AtomicBoolean started = new AtomicBoolean();

	private final CountDownLatch closed = new CountDownLatch(1);

	private final AtomicBoolean watching = new AtomicBoolean();

	private final Thread reporter = Threads.detached("gobridge-mqtt-inventory", null, this::report);

	private final Thread watcher = Threads.daemon("gobridge-mqtt-left-inboxes", null,
			() -> repeat(this::watchOnce, WATCH_INTERVAL));

	private final BooleanSupplier importing;

	private final SessionEngines engines;

	/**
	 * The checks that the {@link #watcher} thread repeats. A check returns {@code true}
	 * when it need not run again.
	 */
	private final List<BooleanSupplier> watches = new ArrayList<>();

	/**
	 * Creates the reporter without starting its threads.
	 * @param importing whether a replica has yet to finish an import
	 */
	public UnclaimedRecordsReporter(StoreInventory inventory, boolean usesDatabase, SessionEngines engines,
			LeftInboxCheck inboxes, ProvidedData provided, BooleanSupplier importing, SessionClock clock) {
		this.clock = clock;
		this.inventory = inventory;
		this.usesDatabase = usesDatabase;
		this.engines = engines;
		this.importing = importing;
		if (inventory.hasProvider()) {
			watchProvided(inboxes, () -> inboxes.checkDirectory(provided::isBusy));
		}
		for (JdbcRecordStore database : inventory.databases()) {
			this.watches.add(() -> !inboxes.check(database, this.started.get(), provided::isBusy));
		}
		if (inventory.hasProvider()) {
			// Add these checks after the checks of the databases. Those read the leases,
			// which show whether a removed session still runs elsewhere or is being
			// erased.
			for (RecordStore store : inventory.stores()) {
				watchProvided(inboxes, new RemovedRecords(inventory, store, engines, provided::isBusy)::check);
			}
		}
		LeftInboxScrubber scrubber = new LeftInboxScrubber(inventory, inboxes, () -> this.closed.getCount() == 0,
				clock);
		this.watches
			.add(() -> (inventory.hasProvider() ? inboxes.knowsProvided() : this.started.get()) && scrubber.check());
	}

	private void watchProvided(LeftInboxCheck inboxes, Runnable check) {
		this.watches.add(() -> {
			if (inboxes.knowsProvided()) {
				check.run();
			}
			return false;
		});
	}

	/**
	 * Starts the reporter when a session first connects. This is needed if the context
	 * has not started the reporter, for example because no session starts automatically.
	 */
	@Override
	public void onApplicationEvent(MqttSessionConnectedEvent event) {
		start();
	}

	public void start() {
		if (this.started.compareAndSet(false, true)) {
			Threads.start(this.reporter);
			watch();
		}
	}

	/**
	 * Starts the {@link #watcher} thread. Until {@link #start} is called, that thread
	 * reports no inbox as a problem of a configured session, since the session may still
	 * import the inbox.
	 */
	public void watch() {
		if (this.watching.compareAndSet(false, true)) {
			Threads.start(this.watcher);
		}
	}

	private void report() {
		List<BooleanSupplier> checks = new ArrayList<>();
		for (RecordStore store : this.inventory.stores()) {
			checks.add(once(store,
					() -> this.inventory.unclaimed(store)
						.stream()
						.filter((group) -> !RemovedRecords.covers(this.inventory, group))
						.collect(Collectors.groupingBy(RecordGroup::name, TreeMap::new, Collectors.toList()))
						.forEach((name, groups) -> reportMessages(store, name, groups))));
			BooleanSupplier histories = once(store, () -> reportHistories(store));
			checks.add(() -> this.engines.isAnswered() && histories.getAsBoolean());
			if (this.inventory.isShared(store)) {
				AbandonedSessionDetector detector = new AbandonedSessionDetector(this.inventory, store);
				checks.add(() -> this.engines.isAnswered() && detector.check(this.clock.now()));
			}
		}
		repeat(() -> runOnce(checks, this::isOutage), RETRY);
	}

	synchronized boolean watchOnce() {
		return !this.importing.getAsBoolean() && runOnce(this.watches, (failure) -> true);
	}

	/** Runs the checks, removes the finished ones, and returns whether none is left. */
	private boolean runOnce(List<BooleanSupplier> checks, Predicate<RuntimeException> retried) {
		checks.removeIf((check) -> {
			try {
				return this.closed.getCount() == 0 || check.getAsBoolean();
			}
			catch (RuntimeException ex) {
				// Only log this: any session that needs the store reports the failure
				// itself.
				logger.debug("Failed to check a store for unclaimed records", ex);
				return !retried.test(ex);
			}
		});
		return checks.isEmpty();
	}

	private void repeat(BooleanSupplier finishes, Duration interval) {
		try {
			boolean done = false;
			while (!done) {
				done = finishes.getAsBoolean() || this.clock.await(this.closed, interval);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private BooleanSupplier once(RecordStore store, Runnable check) {
		return () -> {
			if (store.isAwaited() || this.importing.getAsBoolean()) {
				return false;
			}
			check.run();
			return true;
		};
	}

	private boolean isOutage(RuntimeException ex) {
		return this.usesDatabase && WriteFailure.of(ex).cause() instanceof StoreException failure
				&& failure.getKind() == StoreException.Kind.UNAVAILABLE;
	}

	private void reportMessages(RecordStore store, String name, List<RecordGroup> groups) {
		List<String> sessions = this.inventory.sessions();
		String session = sessions.stream()
			.filter((candidate) -> ("/" + name).endsWith("/" + candidate))
			.findFirst()
			.orElse(sessions.get(0));
		String prefix = SessionSettings.prefix(session);
		StringBuilder remedy = new StringBuilder();
		groups.stream().map(RecordGroup::type).distinct().sorted().forEach((type) -> {
			if (!this.inventory.accepts(session, type)) {
				remedy.append("set ")
					.append(prefix)
					.append(type.property())
					.append(" to " + Remedies.stores(this.inventory.isReplicated(session)) + ", ");
			}
		});
		logger.warn("The {} holds records of '{}' that no session is configured for ({}). "
				+ "To move them to session '{}', {}add '{}' to {}store.import-from and restart. "
				+ "If the client id changed too, as its default does with the name, set {}client-id to the old one: "
				+ "the broker keeps messages for it{}", store, name, RecordGroup.counts(groups), session, remedy,
				this.inventory.importName(session, store, name), prefix, prefix, this.inventory.isShared(store)
						? ". Ignore this if they belong to another application that shares the database" : "");
	}

	private void reportHistories(RecordStore store) {
		List<TopicFilter> abandoned = new ArrayList<>();
		for (StoreInventory.History history : this.inventory.unclaimedHistories(store)) {
			LastSeen seen = history.content().lastSeen();
			if (seen != null && seen.isExpired(this.clock.now())) {
				continue;
			}
			if (history.owner() != null && history.owner().settings().provided()) {
				logger.warn(
						"The {} holds a ledger of the provided session '{}', which now uses another store. If the session "
								+ "asks for a baseline, give it these subscriptions through the endpoint 'mqtt': {}",
						store, history.owner().session(), StoreInventory.shown(history.content().filters()));
			}
			else if (history.owner() != null) {
				reportHistory(store, history.owner().session(), history);
			}
			else {
				// Skip entries without a subscription identifier: this application has
				// never subscribed to those filters itself.
				history.content()
					.entries()
					.stream()
					.filter((entry) -> entry.identifier() != LedgerEntry.NO_IDENTIFIER)
					.forEach((entry) -> abandoned.add(entry.filter()));
			}
		}
		if (!abandoned.isEmpty()) {
			logger.warn(
					"The {} records {} subscription(s) for a client id or broker address that no durable session uses: {}. "
							+ "The broker may still queue messages for them. {}"
							+ "Ignore this if only the address or cluster-id of the same broker changed, or if another "
							+ "application uses this store too",
					store, abandoned.size(), StoreInventory.shown(abandoned), remedyForAbandoned());
		}
	}

	/**
	 * Returns advice on abandoned subscriptions for each kind of session that the
	 * application has. The advice cannot be more specific, since a subscription history
	 * does not say whether its session came from the properties or from a topology
	 * provider.
	 */
	private String remedyForAbandoned() {
		String provided = "For a provided session that is removed, refused or changed, provide it as it was, or let it expire. ";
		String configured = "keep those as dead letters, set gobridge.mqtt.retired[0].client-id to the old client id, "
				+ "and its url if the broker changed. ";
		if (!this.inventory.hasProvider()) {
			return "To " + configured;
		}
		return this.inventory.sessions().isEmpty() ? provided : provided + "For a configured one, to " + configured;
	}

	private void reportHistory(RecordStore store, String session, StoreInventory.History history) {
		String prefix = SessionSettings.prefix(session);
		LedgerHistory current = history.currentLedger().read(history.identity()).join().orElse(null);
		if (current == null) {
			logger.warn(
					"The {} holds a ledger with {} subscription(s) of session '{}', which now uses another store. "
							+ "To move it, add '{}' to {}store.import-from and restart",
					store, history.content().entries().size(), session,
					this.inventory.importName(session, store, ImportNames.of(this.inventory.application(), session)),
					prefix);
		}
		else if (!history.missingFrom(current).isEmpty()) {
			logger.warn(
					"The {} holds a second ledger of session '{}', which is never imported over the current one. "
							+ "If the broker still has its subscriptions {}, add them to {}ledger.baseline",
					store, session, history.missingFrom(current), prefix);
		}
	}

	/**
	 * Stops the threads without interrupting them, since an interrupt would close the
	 * file of an embedded database.
	 */
	@Override
	public void close() {
		this.closed.countDown();
		try {
			this.reporter.join(CLOSE_MILLIS);
			this.watcher.join(CLOSE_MILLIS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
