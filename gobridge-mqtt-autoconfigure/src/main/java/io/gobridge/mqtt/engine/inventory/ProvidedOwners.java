package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import io.gobridge.mqtt.engine.Leadership;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link OwnerRecords} up to date as provided sessions connect and are removed.
 * Writes in the background and retries failed writes, so that no session depends on its
 * record being written. Only the instance that runs a session writes its records, since a
 * standby's write could arrive after the session was erased. Thread-safe.
 */
final class ProvidedOwners implements AcceptedClients, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ProvidedOwners.class);

	/**
	 * Before a session creates a subscription history, it waits at most this long to be
	 * recorded as the history's owner.
	 */
	private static final long HEAD_START_SECONDS = 3;

	private final StoreInventory inventory;

	private final SessionEngines engines;

	private final OwnerRecords records;

	private final Executor thread = Threads.pool(1, Duration.ofSeconds(1),
			(task) -> Threads.detached("gobridge-mqtt-owners", null, task));

	/** The changes that are not stored yet, in order and without duplicates. */
	private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

	private final Queue<CompletableFuture<Map<String, BrokerClient>>> reads = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean due = new AtomicBoolean();

	private final AtomicBoolean retryDue = new AtomicBoolean();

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
		// Record nothing if the session does not use the store anyway. A record would
		// create the embedded store's file, whose lock would keep other instances out.
		if (hasLedger || isInUse(stores) || isInUse(this.inventory.provided())) {
			List<LedgerIdentity> histories = hasLedger ? stores.identities() : List.of();
			List<LedgerIdentity> withPauses = Stream
				.concat(histories.stream(), Stream.ofNullable(hasLedger ? stores.store().pauses().history() : null))
				.toList();
			BrokerClient client = BrokerClient.of(stores.settings());
			LeaseCandidate lease = stores.store().lease();
			engine.onUse(() -> {
				add(new Change(Kind.OPENED, stores.session(), client, histories, lease));
				// Wait for the change by reading the records. A read completes only after
				// an attempt to store all earlier changes.
				return read().completeOnTimeout(Map.of(), HEAD_START_SECONDS, TimeUnit.SECONDS);
			}, () -> add(new Change(Kind.ACCEPTED, stores.session(), client, withPauses, lease)));
		}
	}

	private boolean isInUse(StoreAssignment stores) {
		return this.inventory.isShared(this.records.store()) || stores.store().embedded() != null;
	}

	@Override
	public void release(String session, BrokerClient client) {
		// If another process has locked the directory, that process updates the records.
		if (!this.records.store().isAwaited()) {
			add(new Change(Kind.RELEASED, session, client, List.of(), null));
		}
	}

	private void add(Change change) {
		this.changes.remove(change);
		this.changes.add(change);
		schedule(this.due, this.thread);
	}

	@Override
	public CompletableFuture<Map<String, BrokerClient>> read() {
		CompletableFuture<Map<String, BrokerClient>> read = new CompletableFuture<>();
		this.reads.add(read);
		schedule(this.due, this.thread);
		return read;
	}

	private void schedule(AtomicBoolean scheduled, Executor executor) {
		if (!this.closed && scheduled.compareAndSet(false, true)) {
			executor.execute(() -> {
				scheduled.set(false);
				work();
			});
		}
	}

	private void work() {
		boolean awaited = this.records.store().isAwaited();
		try {
			if (!awaited && !this.closed) {
				store();
			}
		}
		catch (RuntimeException | Error ex) {
			// Only log this: any session that needs the store reports the failure itself.
			logger.debug("The owners of provided sessions' histories cannot be read", ex);
		}
		this.reads.removeIf(CompletableFuture::isDone);
		boolean done = this.changes.isEmpty() && this.reads.isEmpty();
		// Do not let the retry delay grow while another process has the directory. After
		// the takeover, a long delay would hold up sessions that wait for their records.
		if (done || awaited) {
			this.retries.reset();
		}
		if (!done) {
			schedule(this.retryDue, CompletableFuture.delayedExecutor(this.retries.next().toMillis(),
					TimeUnit.MILLISECONDS, this.thread));
		}
	}

	private synchronized void store() {
		List<CompletableFuture<Map<String, BrokerClient>>> asked = List.copyOf(this.reads);
		List<Change> queued = List.copyOf(this.changes);
		Stored stored = new Stored(queued.isEmpty() ? Map.of() : this.records.histories());
		// Once a change of a session has failed, skip its later changes in this pass, to
		// keep them in order.
		Set<String> failed = new HashSet<>();
		for (Change change : queued) {
			try {
				if (!this.closed && !failed.contains(change.session)) {
					stored.apply(change);
				}
			}
			catch (RuntimeException ex) {
				logger.debug("Session '{}' cannot be recorded as an owner", change.session, ex);
				failed.add(change.session);
			}
		}
		asked.forEach((read) -> read.complete(stored.accepted));
	}

	/**
	 * Deletes the histories that a removed session owns, and then its owner records. A
	 * history that another session uses passes to that session instead.
	 */
	synchronized void erase(String session, Consumer<LedgerIdentity> deletion) {
		Stored stored = new Stored(this.records.histories());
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

	private record Change(Kind kind, String session, BrokerClient client, List<LedgerIdentity> histories,
			@Nullable LeaseCandidate lease) {
	}

	/**
	 * A copy of the stored records, which is read at the start of one pass over the
	 * queued changes and is updated with each write.
	 */
	private final class Stored {

		private final OwnerRecords records = ProvidedOwners.this.records;

		private final SessionEngines engines = ProvidedOwners.this.engines;

		private final Map<String, BrokerClient> accepted = this.records.accepted();

		private final Map<LedgerIdentity, String> owners;

		Stored(Map<LedgerIdentity, String> owners) {
			this.owners = new HashMap<>(owners);
		}

		/**
		 * Stores a change and removes it from the queue. A change that cannot be stored
		 * yet stays in the queue.
		 */
		void apply(Change change) {
			BrokerClient recorded = this.accepted.get(change.session);
			if (change.lease != null && !change.lease.isConfirmed()) {
				// Without a confirmed lease, write nothing, since another replica may
				// have erased the session. If this replica still holds the lease, keep
				// the change queued. Otherwise drop the change, since the next leader
				// records the session again.
				if (current(change).map(SessionEngine::leadership).filter(Leadership::isHeld).isPresent()) {
					return;
				}
			}
			else if (change.kind == Kind.OPENED && !touchesAnother(change)) {
				own(change);
			}
			else if (change.kind == Kind.ACCEPTED && !accept(change) && current(change).isPresent()) {
				return;
			}
			else if (change.kind == Kind.RELEASED && recorded != null && recorded.isSameAs(change.client)) {
				release(change.session);
			}
			// Remove only this very object. An equal change that was queued meanwhile
			// must stay, since it may have to undo a RELEASED change.
			ProvidedOwners.this.changes.removeIf((queued) -> queued == change);
		}

		/**
		 * Returns the engine of the change's session, unless the session has since been
		 * removed, or has changed its broker or client identifier.
		 */
		private Optional<SessionEngine> current(Change change) {
			return Optional.ofNullable(this.engines.set().find(change.session))
				.filter((engine) -> !engine.isLeaving() && BrokerClient.of(engine.settings()).equals(change.client));
		}

		/**
		 * Whether the histories of a change may hold the subscriptions of another
		 * session. That can happen because any customer can enter the address and client
		 * identifier of another customer. One result covers all histories of the change,
		 * since setting a {@code cluster-id} moves subscriptions from one of them to
		 * another.
		 */
		private boolean touchesAnother(Change change) {
			List<String> known = change.histories.stream()
				.flatMap((history) -> Stream.ofNullable(this.owners.get(history)))
				.toList();
			return known.isEmpty() ? change.histories.stream().anyMatch(this.records.store()::hasHistory)
					: !known.stream().allMatch(this.records.owner(change.session)::equals);
		}

		private void own(Change change) {
			String owner = this.records.owner(change.session);
			for (LedgerIdentity history : change.histories) {
				if (!owner.equals(this.owners.get(history))) {
					this.records.own(history, change.session);
					this.owners.put(history, owner);
				}
			}
		}

		/**
		 * Records a session as the owner of its client identifier and its histories.
		 * Deletes the records of earlier sessions with the same client identifier and
		 * broker. Such sessions may have been removed or changed while no instance ran.
		 * @return {@code false} if nothing was recorded, because the providers still
		 * declare such an earlier session, although its settings are refused
		 */
		private boolean accept(Change change) {
			List<String> earlier = this.accepted.entrySet()
				.stream()
				.filter((entry) -> !entry.getKey().equals(change.session) && entry.getValue().isSameAs(change.client))
				.map(Map.Entry::getKey)
				.toList();
			if (earlier.stream()
				.anyMatch((name) -> this.engines.isDeclared(name) && this.engines.set().find(name) == null)) {
				return false;
			}
			own(change);
			earlier.forEach(this::release);
			if (!change.client.equals(this.accepted.get(change.session))) {
				this.records.accept(change.session, change.client);
				this.accepted.put(change.session, change.client);
			}
			return true;
		}

		void release(String session) {
			if (this.accepted.containsKey(session)) {
				this.records.release(session);
				this.accepted.remove(session);
			}
		}

	}

}
