package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.engine.LeaseLeadership;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.volume.FormerInbox;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@code store.import-from} for a replicated session: moves the records of
 * its former stores into its current stores. That happens after the replica has won the
 * lease and before it connects. The lease's row records when the import is done. Until
 * then, only a replica that can perform the import may lead. Each step can be repeated,
 * and at each later takeover this replica imports any records that are left. Used by the
 * thread that polls the lease.
 */
final class ReplicaImport implements LeaseLeadership.Precondition, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ReplicaImport.class);

	/**
	 * The largest number of dead letters and retries that are imported before the session
	 * connects. It is small because each record needs a commit, and no replica is
	 * connected to the broker meanwhile. The order of these records does not matter, so
	 * the rest are moved in the background.
	 */
	private static final int LETTERS_BEFORE_CONNECT = 100;

	private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

	private static final String LETTERS = "dead letters and retries";

	private final SessionClock clock;

	private final StoreInventory inventory;

	private final String session;

	private final ImportNames names;

	private final Degradations degradations;

	private final StoreImporter importer;

	private final FormerDirectory directory;

	private final FormerInboxes inboxes;

	private final AtomicBoolean movingLetters = new AtomicBoolean();

	private volatile boolean pending = true;

	private volatile boolean lacksDirectory;

	private volatile boolean closed;

	private boolean announced;

	private long nextAttempt;

	ReplicaImport(StoreInventory inventory, SessionEngine engine, List<String> names, SessionClock clock) {
		this.clock = clock;
		this.nextAttempt = clock.nanoTime();
		this.inventory = inventory;
		this.session = engine.session().name();
		this.names = new ImportNames(names);
		this.degradations = engine.degradations();
		this.importer = new StoreImporter(inventory, this.session);
		this.directory = new FormerDirectory(inventory, this.session, this.names);
		this.inboxes = new FormerInboxes(inventory, this.session, this.names);
	}

	/**
	 * Whether the import is unfinished, so that records which look unclaimed may still be
	 * imported. May be called from any thread.
	 */
	boolean isRunning() {
		return this.pending || this.movingLetters.get();
	}

	private boolean isRecorded(LeaseRow lease) {
		return this.names.recorded().equals(lease.imported());
	}

	@Override
	public boolean allows(LeaseRow lease) {
		this.pending = !isRecorded(lease);
		if (this.closed || this.clock.nanoTime() - this.nextAttempt < 0) {
			return false;
		}
		try {
			return this.pending ? canImport() : canLead();
		}
		catch (StoreException | CompletionException ex) {
			if (this.pending) {
				failed(ex);
			}
			return !this.pending;
		}
	}

	private boolean canImport() {
		this.inboxes.look(this.inventory.databases());
		List<String> used = this.inboxes.clientIds(FormerInbox::isInUse);
		boolean exists = this.directory.exists();
		// Replicas that move to another broker have all their records in the database.
		StoreRule rule = this.inventory.assignment(this.session).store().rule();
		boolean moving = rule != null && rule.isMoving();
		lacksDirectory(used.isEmpty() && !exists && !moving
				&& this.names.needsDirectory(this.inboxes.clientIds((any) -> true)));
		if (!used.isEmpty()) {
			report("replicas still use the inbox of " + LogText.escaped(used.toString()),
					"It continues when all of them have stopped. If they are to stay, remove their name from " + key()
							+ ".");
			return false;
		}
		if (this.lacksDirectory) {
			report("this replica has nothing of it in " + this.directory.path(),
					"Start one replica with the old store.path, and stop the old process. If there is no such "
							+ "directory, remove " + key() + ", or write '" + ImportNames.ONLY_DATABASE
							+ "' before the name to import only what is in the database.");
			return false;
		}
		this.degradations.end(ProblemKind.IMPORT_PENDING, "");
		return (!exists || isDirectoryFree()) && this.inboxes.areAbandoned();
	}

	/**
	 * Whether this replica may lead once the import is recorded as done. It may not while
	 * the old inbox on disk is locked, which means that the old process is running again.
	 */
	private boolean canLead() {
		lacksDirectory(false);
		this.degradations.end(ProblemKind.IMPORT_PENDING, "");
		// Read only the replicas' database: the application's own database may be down,
		// and must not hold up a takeover.
		this.inboxes.look(this.inventory.databases().stream().filter(this.inventory::isHomeOfReplicas).toList());
		return this.directory.inboxes().isEmpty() || isDirectoryFree();
	}

	private void lacksDirectory(boolean lacks) {
		if (this.lacksDirectory != lacks) {
			this.lacksDirectory = lacks;
			// Readiness depends on this field, but is checked only when a problem begins
			// or ends. End the problem to trigger that check. The caller reports the
			// problem again if it still applies.
			this.degradations.end(ProblemKind.IMPORT_PENDING, "");
		}
	}

	@Override
	public boolean isOutOfReach() {
		return this.lacksDirectory;
	}

	private boolean isDirectoryFree() {
		boolean free = this.movingLetters.get() || this.directory.isFree();
		if (!free && !this.announced) {
			logger.info("Session '{}' stands by: the store {} is in use. It imports it when that process stops",
					this.session, this.directory.path());
		}
		this.announced = !free;
		return free;
	}

	@Override
	public void fulfil(LeaseRow lease, InboxVolume volume) throws IOException {
		FormerDirectory.Open open = null;
		boolean handedOn = false;
		try {
			open = (this.directory.exists() && (this.pending || this.directory.isFree())) ? this.directory.open()
					: null;
			List<Source> sources = sources(open);
			List<Source> now = sources.stream()
				.filter((source) -> this.pending || !this.inventory.isShared(source.listed()))
				.toList();
			boolean complete = moveRecords(now) && now.size() == sources.size();
			if (open != null) {
				open.moveTo(volume.directory());
			}
			this.inboxes.moveTo(volume.directory());
			if (this.pending) {
				volume.recordImport(this.names.recorded());
				if (complete) {
					finished();
				}
			}
			handedOn = !complete && moveLettersLater(sources, open);
			this.pending = false;
		}
		catch (StoreException | CompletionException ex) {
			if (!(WriteFailure.of(ex).cause() instanceof StoreException failure && passes(failure))) {
				throw this.importer.failure(this.names, ex);
			}
			failed(ex);
			throw new IOException("the import was interrupted", ex);
		}
		finally {
			this.inboxes.close();
			if (open != null && !handedOn) {
				open.close();
			}
		}
	}

	private static boolean passes(StoreException failure) {
		return failure.getKind() == StoreException.Kind.UNAVAILABLE || failure.getKind() == StoreException.Kind.IN_USE;
	}

	private List<Source> sources(FormerDirectory.@Nullable Open open) {
		List<Source> sources = new ArrayList<>();
		if (open != null) {
			sources.add(new Source(this.inventory.directoryOf(this.session), open.records()));
		}
		this.inventory.databases().forEach((database) -> sources.add(new Source(database, database)));
		return sources;
	}

	/**
	 * Moves the ledger and the stored records, and returns {@code false} if some dead
	 * letters or retries are left to be moved later.
	 */
	private boolean moveRecords(List<Source> sources) {
		long letters = 0;
		for (Source source : sources) {
			this.importer.moveLedger(source.listed(), source.access());
			for (RecordGroup group : this.importer.groups(source.listed(), this.names)) {
				letters += isLetters(group) ? group.count() : 0;
				if (!isLetters(group) || letters <= LETTERS_BEFORE_CONNECT) {
					this.importer.move(source.access(), group);
				}
			}
		}
		return letters <= LETTERS_BEFORE_CONNECT;
	}

	private static boolean isLetters(RecordGroup group) {
		return group.type() != RecordGroup.Type.OUTBOX;
	}

	/**
	 * Moves the remaining dead letters and retries on a background thread, which then
	 * closes the directory. Returns {@code false} if such a thread is already running.
	 */
	private boolean moveLettersLater(List<Source> sources, FormerDirectory.@Nullable Open open) {
		if (!this.movingLetters.compareAndSet(false, true)) {
			return false;
		}
		Threads.start("gobridge-mqtt-import", null, () -> {
			try (open) {
				moveLetters(sources);
			}
			catch (RuntimeException ex) {
				logger.warn(
						"Session '{}': the import of {} was interrupted. The next takeover of this replica "
								+ "continues it, so keep its directory and {}. {}",
						this.session, LETTERS, key(), WriteFailure.of(ex).problem());
			}
			finally {
				this.movingLetters.set(false);
			}
		});
		return true;
	}

	private void moveLetters(List<Source> sources) {
		boolean moved = false;
		for (Source source : sources) {
			for (RecordGroup group : this.importer.groups(source.listed(), this.names)) {
				if (isLetters(group) && !this.closed) {
					moved = true;
					this.degradations.ofProcess()
						.begin(ProblemKind.IMPORT_PENDING, LETTERS,
								"the " + LETTERS + " of " + this.names + " are not all imported yet",
								"Keep the old directory and " + key() + " until this report ends. If the log says that "
										+ "the import was interrupted, restart the replicas.");
					this.importer.move(source.access(), group);
				}
			}
		}
		if (moved && !this.closed) {
			finished();
		}
		this.degradations.ofProcess().end(ProblemKind.IMPORT_PENDING, LETTERS);
	}

	private void finished() {
		logger.info("Session '{}': import from {} finished", this.session, this.names);
	}

	private void failed(RuntimeException cause) {
		WriteFailure failure = WriteFailure.of(cause);
		this.nextAttempt = this.clock.nanoTime() + RETRY_NANOS;
		report("the last attempt failed: " + failure.problem(), failure.remedy() + " It is repeated.");
	}

	private void report(String obstacle, String remedy) {
		this.degradations.begin(ProblemKind.IMPORT_PENDING, "",
				"no replica leads until " + this.names + " is imported, and " + obstacle,
				remedy + " docs/moving-to-replicas.md");
	}

	private String key() {
		return SessionSettings.prefix(this.session) + "store.import-from";
	}

	@Override
	public void close() {
		this.closed = true;
		this.inboxes.close();
	}

	/**
	 * A store with records to import.
	 *
	 * @param listed the store as the inventory knows it
	 * @param access the same store, opened for changes
	 */
	private record Source(RecordStore listed, RecordStore access) {
	}

}
