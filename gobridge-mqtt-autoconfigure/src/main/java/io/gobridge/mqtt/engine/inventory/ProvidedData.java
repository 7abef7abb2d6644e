package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.ProvidedBacklogs;
import io.gobridge.mqtt.engine.ProvidedSessions;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.store.ExpiryHold;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the stored data of provided sessions, which topology providers declare, once
 * the providers have answered. Data that a removed session has left is reported as a
 * problem of the application, since the remaining sessions may belong to other end users.
 * Also sets up the recording of its owners, and its erasure. Does nothing without a
 * provider.
 */
public final class ProvidedData implements ProvidedBacklogs, AutoCloseable {

	static final String OTHER_STORE = "A provided session imports nothing: restore the earlier store settings until these messages are handled";

	private static final Logger logger = LoggerFactory.getLogger(ProvidedData.class);

	private static final int CLOSE_MILLIS = 1000;

	private final StoreInventory inventory;

	private final SessionEngines engines;

	private final Degradations problems;

	private final BooleanSupplier importing;

	private final @Nullable UnreadDirectories directories;

	private @Nullable ProvidedOwners owners;

	private @Nullable SessionEraser eraser;

	private final List<UnreadLeases> leases = new ArrayList<>();

	private final List<Runnable> checks = new ArrayList<>();

	/**
	 * The retry stores by owner. They are reused because each caches the arrival times of
	 * its messages.
	 */
	private final Map<String, RetryStore> retries = new ConcurrentHashMap<>();

	private final AtomicBoolean started = new AtomicBoolean();

	private final CountDownLatch closed = new CountDownLatch(1);

	private final Thread thread = Threads.daemon("gobridge-mqtt-provided-data", null, this::watch);

	/**
	 * Creates the watcher without starting it.
	 * @param problems receives the problems of the application
	 * @param importing whether a replica has yet to finish an import
	 * @param refreshInterval how often each instance asks its providers
	 */
	public ProvidedData(StoreInventory inventory, SessionEngines engines, Degradations problems,
			BooleanSupplier importing, Duration refreshInterval, SessionClock clock) {
		this.inventory = inventory;
		this.engines = engines;
		this.problems = problems;
		this.importing = importing;
		this.directories = inventory.hasProvider() ? new UnreadDirectories(inventory, engines.set()) : null;
		if (this.directories != null) {
			UnreadDirectories inboxes = this.directories;
			ProvidedOwners recorded = new ProvidedOwners(inventory, engines);
			ProvidedSessions sessions = engines.provided().orElseThrow();
			sessions.decideBy(recorded);
			this.owners = recorded;
			this.eraser = new SessionEraser(inventory, sessions, (erasure) -> erasure.run(recorded, inboxes),
					refreshInterval, clock);
			this.checks.add(reporting(this.directories::find, this.directories.isHome()));
			for (JdbcRecordStore database : inventory.databases()) {
				UnreadLeases unread = new UnreadLeases(inventory, database, this::isProvided, clock);
				this.leases.add(unread);
				this.checks.add(reporting(unread::find, unread.isHome()));
			}
			inventory.stores()
				.forEach(
						(store) -> this.checks.add(new RemovedRecords(inventory, store, engines, this::isBusy)::check));
		}
	}

	/** Erases a session. Called after a fresh answer of the providers. */
	public CompletableFuture<Void> erase(String session) {
		return (this.eraser != null) ? this.eraser.erase(session)
				: CompletableFuture.failedFuture(ProvidedSessions.notErasable(session,
						"the application has no MqttTopologyProvider. Keep one, even if it declares nothing"));
	}

	static String remedyForRemoved(String session) {
		return "Provide the session '" + LogText.escaped(session)
				+ "' again to continue it, or erase it: docs/erasing-a-session.md";
	}

	/**
	 * Starts the watching thread, unless it is already started. Call this after the
	 * imports at startup.
	 */
	public void start() {
		if (!this.checks.isEmpty() && this.started.compareAndSet(false, true)) {
			Threads.start(this.thread);
		}
	}

	private void watch() {
		try {
			while (!SessionClock.SYSTEM.await(this.closed, Lease.DURATION)) {
				check();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Checks each store once. */
	synchronized void check() {
		for (Runnable check : this.checks) {
			try {
				if (this.closed.getCount() > 0 && mayLook() && !this.importing.getAsBoolean()) {
					check.run();
				}
			}
			catch (RuntimeException ex) {
				// Only log this: any session that needs the store reports the failure
				// itself.
				logger.debug("A store cannot be searched for the data of provided sessions", ex);
			}
		}
	}

	private boolean mayLook() {
		return this.engines.isAnswered() && this.directories != null
				&& !(this.directories.isHome() && this.directories.isAwaited());
	}

	/**
	 * Whether the providers declare this session. A configured session of the same name
	 * does not count, since it does not read the provided session's inbox.
	 */
	private boolean isProvided(String session) {
		return this.engines.isDeclared(session) && !this.inventory.sessions().contains(session);
	}

	private boolean isBusy(String session) {
		return (this.eraser != null && this.eraser.isErasing(session))
				|| this.leases.stream().anyMatch((unread) -> unread.isHeld(session));
	}

	/** Returns a check that keeps the problems of one store up to date. */
	private Runnable reporting(Supplier<List<UnreadInbox>> inboxes, boolean home) {
		Set<String> reported = new HashSet<>();
		return () -> {
			Set<String> solved = new HashSet<>(reported);
			for (UnreadInbox inbox : inboxes.get()) {
				String remedy = (inbox.messages() != 0) ? remedy(inbox.session(), home) : null;
				if (remedy != null) {
					this.problems.begin(Degradation.Reason.INBOX_STRANDED, inbox.location(), inbox.problem(), remedy);
					reported.add(inbox.location());
					solved.remove(inbox.location());
				}
			}
			solved.forEach((location) -> this.problems.end(Degradation.Reason.INBOX_STRANDED, location));
			reported.removeAll(solved);
		};
	}

	/**
	 * Returns the advice for an unread inbox, or {@code null} if its session is going to
	 * read it.
	 */
	private @Nullable String remedy(@Nullable String session, boolean home) {
		if (session == null) {
			return "It is that of a configured session. Configure that again until its backlog is handled. "
					+ Runbook.INBOX_STRANDED;
		}
		if (!home) {
			return OTHER_STORE + ". " + Runbook.INBOX_STRANDED;
		}
		return (isProvided(session) || isBusy(session)) ? null : remedyForRemoved(session);
	}

	@Override
	public List<ExpiryHold> holds(Set<String> read) {
		if (this.directories == null) {
			return List.of();
		}
		if (!mayLook()) {
			return List.of(ExpiryHold.ofAll(this.engines.isAnswered()
					? "another process has the directory of the provided sessions. See its log"
					: "the topology providers have not answered yet. Restore what they read"));
		}
		try {
			Set<String> except = new HashSet<>(read);
			this.inventory.sessions().forEach(except::remove);
			// Read the inboxes before the retries, so that a message that moves from an
			// inbox to the retries meanwhile is not missed.
			List<Map<String, Instant>> arrivals = new ArrayList<>();
			arrivals.add(this.directories.isHome() ? this.directories.arrivals(except) : Map.of());
			this.leases.stream().filter(UnreadLeases::isHome).forEach((home) -> arrivals.add(home.arrivals(except)));
			arrivals.add(retryArrivals());
			return arrivals.stream()
				.flatMap((each) -> each.entrySet().stream())
				.map((oldest) -> hold(oldest.getKey(), oldest.getValue()))
				.toList();
		}
		catch (StoreException | CompletionException ex) {
			logger.debug("The backlogs of the provided sessions cannot be read", ex);
			return List
				.of(ExpiryHold.ofAll("the backlogs of the provided sessions cannot be read. Check their stores"));
		}
	}

	private Map<String, Instant> retryArrivals() {
		RecordStore store = this.inventory.storeOf(this.inventory.provided(), RecordGroup.Type.RETRIES);
		if (store == null) {
			return Map.of();
		}
		Collection<String> owners = store.retryOwners();
		this.retries.keySet().retainAll(owners);
		Map<String, Instant> arrivals = new HashMap<>();
		for (String owner : owners) {
			String session = this.inventory.providedOwner(owner);
			if (session != null) {
				this.retries.computeIfAbsent(owner, store::retries)
					.oldestArrival()
					.join()
					.ifPresent((oldest) -> arrivals.put(session, oldest));
			}
		}
		return arrivals;
	}

	private ExpiryHold hold(String session, Instant oldest) {
		return new ExpiryHold(oldest,
				"an older message may wait in session '" + LogText.escaped(session) + "'. " + (isProvided(session)
						? "See its health, and check that its entry is accepted" : remedyForRemoved(session)));
	}

	/**
	 * Stops the thread without interrupting it, since an interrupt would close the file
	 * of an embedded database.
	 */
	@Override
	public void close() {
		this.closed.countDown();
		Optional.ofNullable(this.eraser).ifPresent(SessionEraser::close);
		Optional.ofNullable(this.owners).ifPresent(ProvidedOwners::close);
		try {
			this.thread.join(CLOSE_MILLIS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
