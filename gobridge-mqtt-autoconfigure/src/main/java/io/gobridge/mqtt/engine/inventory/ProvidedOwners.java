package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.AcceptedClients;
import io.gobridge.mqtt.engine.BrokerClient;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link OwnerRecords} up to date while provided sessions connect and leave.
 * Writes in the background, and repeats what fails, so that no session waits for its
 * record. Only the instance that runs a session records it, since a standby's record
 * could arrive after an erasure. Thread-safe.
 */
final class ProvidedOwners implements AcceptedClients, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ProvidedOwners.class);

	private final StoreInventory inventory;

	private final SessionEngines engines;

	private final OwnerRecords records;

	private final Executor thread = Threads.pool(1, Duration.ofSeconds(1),
			(task) -> Threads.daemon("gobridge-mqtt-owners", null, task));

	/** The changes that are not stored yet, in order and each once. */
	private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

	private final Queue<CompletableFuture<Map<String, BrokerClient>>> reads = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean due = new AtomicBoolean();

	private final Backoff retries = new Backoff(Duration.ofMillis(100), Backoff.LONGEST_IN_OUTAGE);

	private volatile boolean closed;

	ProvidedOwners(StoreInventory inventory, SessionEngines engines) {
		this.inventory = inventory;
		this.engines = engines;
		this.records = new OwnerRecords(inventory.providedLedgerStore(), inventory.application());
		engines.set()
			.watch((engine) -> inventory.provided(engine.session().name())
				.ifPresent((stores) -> follow(engine, stores)), (engine) -> {
				});
	}

	private void follow(SessionEngine engine, StoreAssignment stores) {
		boolean hasLedger = !stores.identities().isEmpty() && !stores.hasLedgerBean();
		// A record alone must not create a store file, which would lock other instances
		// out.
		if (hasLedger || isInUse(stores) || isInUse(this.inventory.provided())) {
			List<LedgerIdentity> histories = !hasLedger ? List.of()
					: Stream.concat(stores.identities().stream(), Stream.ofNullable(stores.store().pauses().history()))
						.toList();
			BrokerClient client = BrokerClient.of(stores.settings());
			engine.onUse(() -> add(new Change(Kind.OPENED, stores.session(), client, histories)),
					() -> add(new Change(Kind.ACCEPTED, stores.session(), client, histories)));
		}
	}

	private boolean isInUse(StoreAssignment stores) {
		return this.inventory.isShared(this.records.store()) || stores.store().embedded() != null;
	}

	@Override
	public void release(String session, BrokerClient client) {
		// While another process has the directory, that process keeps the records.
		if (!this.records.store().isAwaited()) {
			add(new Change(Kind.RELEASED, session, client, List.of()));
		}
	}

	private void add(Change change) {
		this.changes.remove(change);
		this.changes.add(change);
		schedule(this.thread);
	}

	@Override
	public CompletableFuture<Map<String, BrokerClient>> read() {
		CompletableFuture<Map<String, BrokerClient>> read = new CompletableFuture<>();
		this.reads.add(read);
		schedule(this.thread);
		return read;
	}

	private void schedule(Executor executor) {
		if (this.due.compareAndSet(false, true)) {
			executor.execute(this::work);
		}
	}

	private void work() {
		this.due.set(false);
		if (this.closed) {
			return;
		}
		// A standby keeps the shortest delay, since it adds to a takeover.
		boolean awaited = this.records.store().isAwaited();
		boolean done = !awaited && tryToStore();
		if (done || awaited) {
			this.retries.reset();
		}
		if (!done) {
			schedule(CompletableFuture.delayedExecutor(this.retries.next().toMillis(), TimeUnit.MILLISECONDS,
					this.thread));
		}
	}

	private synchronized boolean tryToStore() {
		List<CompletableFuture<Map<String, BrokerClient>>> asked = List.copyOf(this.reads);
		try {
			Stored stored = new Stored();
			boolean all = true;
			for (Change change : List.copyOf(this.changes)) {
				all &= !this.closed && stored.tryToApply(change);
			}
			this.reads.removeAll(asked);
			asked.forEach((read) -> read.complete(stored.accepted));
			return all;
		}
		catch (RuntimeException ex) {
			// Only log this: any session that needs the store reports the failure itself.
			logger.debug("The owners of provided sessions' histories cannot be read", ex);
			return false;
		}
	}

	/**
	 * Deletes the histories that a removed session owns, and then its records. A history
	 * that another session uses passes to that session instead.
	 */
	synchronized void erase(String session, Consumer<LedgerIdentity> deletion) {
		Stored stored = new Stored();
		this.changes.stream().filter((change) -> change.session.equals(session)).forEach(stored::apply);
		stored.owners.values().retainAll(Set.of(this.records.owner(session)));
		for (LedgerIdentity history : stored.owners.keySet()) {
			StoreAssignment user = this.inventory.userOf(history);
			if (user != null && user.settings().provided()) {
				this.records.own(history, user.session());
				continue;
			}
			if (user == null) {
				deletion.accept(history);
			}
			this.records.disown(history);
		}
		stored.release(session);
	}

	@Override
	public void close() {
		this.closed = true;
	}

	private enum Kind {

		/** The session has opened its stores, and may write to its histories. */
		OPENED,

		/** The broker has accepted the session. */
		ACCEPTED,

		/** The session is removed, or has another broker or client identifier. */
		RELEASED

	}

	private record Change(Kind kind, String session, BrokerClient client, List<LedgerIdentity> histories) {
	}

	/** The records as one pass has read and changed them. */
	private final class Stored {

		private final OwnerRecords records = ProvidedOwners.this.records;

		private final Map<LedgerIdentity, String> owners = new HashMap<>(this.records.histories());

		private final Map<String, BrokerClient> accepted = this.records.accepted();

		/** The sessions whose later changes wait behind one that has failed. */
		private final Set<String> failed = new HashSet<>();

		boolean tryToApply(Change change) {
			try {
				if (!this.failed.contains(change.session)) {
					apply(change);
				}
			}
			catch (RuntimeException ex) {
				logger.debug("Session '{}' cannot be recorded as an owner", change.session, ex);
				this.failed.add(change.session);
			}
			return this.failed.isEmpty();
		}

		void apply(Change change) {
			String owner = this.records.owner(change.session);
			for (LedgerIdentity history : change.histories) {
				// Anybody can enter another's address and client identifier, so only the
				// broker's acceptance earns an existing history.
				if ((change.kind == Kind.ACCEPTED) ? !owner.equals(this.owners.get(history)) : isUnused(history)) {
					this.records.own(history, change.session);
					this.owners.put(history, owner);
				}
			}
			BrokerClient recorded = this.accepted.get(change.session);
			if (change.kind == Kind.ACCEPTED && !change.client.equals(recorded)) {
				accept(change.session, change.client);
			}
			else if (change.kind == Kind.RELEASED && recorded != null && recorded.isSameAs(change.client)) {
				release(change.session);
			}
			// An equal change that was added meanwhile stays, since it may follow a
			// release.
			ProvidedOwners.this.changes.removeIf((queued) -> queued == change);
		}

		private boolean isUnused(LedgerIdentity history) {
			return !this.owners.containsKey(history) && !this.records.store().hasHistory(history);
		}

		/**
		 * Records a client in place of its earlier sessions, which may have been removed
		 * or changed while no instance ran. A session whose entry is only refused keeps
		 * it.
		 */
		private void accept(String session, BrokerClient client) {
			SessionEngines engines = ProvidedOwners.this.engines;
			List<String> earlier = this.accepted.entrySet()
				.stream()
				.filter((entry) -> !entry.getKey().equals(session) && entry.getValue().isSameAs(client))
				.map(Map.Entry::getKey)
				.toList();
			if (earlier.stream().noneMatch((name) -> engines.isDeclared(name) && engines.set().find(name) == null)) {
				earlier.forEach(this::release);
				this.records.accept(session, client);
				this.accepted.put(session, client);
			}
		}

		void release(String session) {
			if (this.accepted.containsKey(session)) {
				this.records.release(session);
				this.accepted.remove(session);
			}
		}

	}

}
