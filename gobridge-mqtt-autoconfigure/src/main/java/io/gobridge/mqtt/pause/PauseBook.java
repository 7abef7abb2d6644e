package io.gobridge.mqtt.pause;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the pause of each route in memory, and writes changes to the stores. A change
 * takes effect at once, and its write is retried until it succeeds, since an operator may
 * pause a route precisely because the database is down. A record is removed only after
 * its replacement is durable. Thread-safe.
 */
final class PauseBook {

	private static final Logger logger = LoggerFactory.getLogger(PauseBook.class);

	/** Decides which record wins if a crash has left several for one route. */
	private static final Comparator<Pause> PRECEDENCE = Comparator.comparing(Pause::persistent)
		.thenComparing(Pause::since)
		.thenComparing((pause) -> pause.successors().size());

	private final String session;

	private final SessionLoop loop;

	private final Mutex lock = new Mutex();

	private final Map<String, Entry> byRoute = new HashMap<>();

	private final Set<Entry> toAdd = new LinkedHashSet<>();

	private final Set<Entry> toRemove = new LinkedHashSet<>();

	/**
	 * For each store that is being read, the entries whose change in memory is newer than
	 * the read. The result of the read must not override these entries.
	 */
	private final Map<PauseStore, Set<Entry>> reads = new HashMap<>();

	private final Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

	private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);

	/**
	 * A store that may have lost changes in a failover, or {@code null}. The next flush
	 * first compares it with the pauses in memory.
	 */
	private volatile @Nullable PauseStore doubtful;

	private boolean retryScheduled;

	private boolean failing;

	PauseBook(String session, SessionLoop loop) {
		this.session = session;
		this.loop = loop;
	}

	@Nullable Pause get(String route) {
		Entry entry = this.lock.<@Nullable Entry>get(() -> this.byRoute.get(route));
		return (entry != null) ? entry.pause : null;
	}

	List<Pause> all() {
		return this.lock.get(() -> this.byRoute.values().stream().map(Entry::pause).toList());
	}

	boolean isStored(Pause pause) {
		return this.lock.get(() -> this.toAdd.stream().noneMatch((entry) -> entry.pause.equals(pause)));
	}

	/**
	 * Returns the routes that have been resumed, but whose persistent pause is not yet
	 * removed from its store.
	 */
	List<String> unstoredResumes() {
		return this.lock.get(() -> this.toRemove.stream()
			.map(Entry::pause)
			.filter((pause) -> pause.persistent() && !this.byRoute.containsKey(pause.route()))
			.map(Pause::route)
			.distinct()
			.toList());
	}

	/**
	 * Sets the pause of a route. Its previous pause is removed from whichever store has
	 * it.
	 */
	void put(PauseStore store, Pause pause) {
		Entry entry = new Entry(store, pause);
		this.lock.run(() -> {
			Entry old = this.byRoute.put(pause.route(), entry);
			if (!entry.equals(old)) {
				discard(old);
				this.toRemove.remove(entry);
				this.toAdd.add(entry);
				this.reads.values().forEach((outdated) -> outdated.add(entry));
			}
		});
	}

	void remove(String route) {
		this.lock.run(() -> discard(this.byRoute.remove(route)));
	}

	private void discard(@Nullable Entry entry) {
		if (entry != null) {
			this.toAdd.remove(entry);
			// Remove the record even if it seems unstored: a write that failed may have
			// been committed.
			this.toRemove.add(entry);
			this.reads.values().forEach((outdated) -> outdated.add(entry));
		}
	}

	/**
	 * Reloads the pauses of a store, which another instance may have changed.
	 * @param executor applies the loaded pauses and completes the result
	 */
	CompletableFuture<Void> read(PauseStore store, Executor executor) {
		Set<Entry> outdated = new HashSet<>();
		this.lock.run(() -> {
			outdated.addAll(this.toAdd);
			outdated.addAll(this.toRemove);
			this.reads.put(store, outdated);
		});
		return attempt(store::read).thenAcceptAsync((found) -> this.lock.run(() -> {
			if (this.reads.get(store) != outdated) {
				throw new CancellationException("A later read has replaced this one");
			}
			this.reads.remove(store);
			this.byRoute.values().removeIf((entry) -> entry.store.equals(store) && !outdated.contains(entry));
			found.stream()
				.map((pause) -> new Entry(store, pause))
				.filter((entry) -> !outdated.contains(entry))
				.forEach(this::merge);
		}), executor);
	}

	private void merge(Entry found) {
		Entry known = this.byRoute.get(found.pause.route());
		if (known != null && PRECEDENCE.compare(known.pause, found.pause) >= 0) {
			discard(found);
		}
		else {
			discard(this.byRoute.put(found.pause.route(), found));
		}
	}

	/**
	 * Writes the changes made so far.
	 * @return fails if the first attempt to write fails; the write is then retried in the
	 * background
	 */
	CompletableFuture<Void> flush() {
		CompletableFuture<Void> written = new CompletableFuture<>();
		CompletableFuture<Void> earlier = this.lock.get(() -> {
			CompletableFuture<Void> last = this.writing;
			this.writing = written;
			return last;
		});
		earlier
			.whenComplete((none, ignored) -> compare().thenCompose((same) -> write()).whenComplete((done, failure) -> {
				ended(failure);
				Futures.complete(written, null, failure);
			}));
		return written.copy();
	}

	/**
	 * Called when the session starts. Forgets any scheduled retry, since the session's
	 * last stop has cancelled its timer.
	 */
	void restarted() {
		this.lock.run(() -> this.retryScheduled = false);
	}

	/**
	 * Stops writing the changes that are not stored. The next read undoes them in memory.
	 */
	void abandonChanges() {
		this.lock.run(() -> {
			this.doubtful = null;
			this.toAdd.clear();
			this.toRemove.clear();
		});
	}

	boolean hasChanges() {
		return this.lock.get(() -> !this.toAdd.isEmpty() || !this.toRemove.isEmpty());
	}

	/**
	 * Brings a store that has lost its last changes in line with the pauses in memory.
	 */
	CompletableFuture<Void> storeAgain(PauseStore store) {
		this.doubtful = store;
		return flush();
	}

	private CompletableFuture<Void> compare() {
		PauseStore store = this.doubtful;
		if (store == null) {
			return CompletableFuture.completedFuture(null);
		}
		return attempt(store::read).thenAccept((found) -> this.lock.run(() -> {
			if (this.doubtful == null) {
				return;
			}
			this.doubtful = null;
			List<Entry> stored = found.stream().map((pause) -> new Entry(store, pause)).toList();
			stored.stream()
				.filter((entry) -> entry.pause.session().equals(this.session) && !this.byRoute.containsValue(entry))
				.forEach(this.toRemove::add);
			this.byRoute.values()
				.stream()
				.filter((entry) -> entry.pause.session().equals(this.session) && entry.store.equals(store)
						&& !stored.contains(entry))
				.forEach(this.toAdd::add);
		}));
	}

	private CompletableFuture<Void> write() {
		List<Supplier<CompletableFuture<Void>>> steps = new ArrayList<>();
		this.lock.run(() -> {
			this.toAdd.forEach((entry) -> steps.add(() -> step(entry, this.toAdd, () -> entry.store.add(entry.pause))));
			this.toRemove
				.forEach((entry) -> steps.add(() -> step(entry, this.toRemove, () -> entry.store.remove(entry.pause))));
		});
		CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
		for (Supplier<CompletableFuture<Void>> step : steps) {
			written = written.thenCompose((done) -> step.get());
		}
		return written;
	}

	private CompletableFuture<Void> step(Entry entry, Set<Entry> pending, Supplier<CompletableFuture<Void>> change) {
		return attempt(change).exceptionallyCompose((failure) -> {
			if (entry.pause.persistent()) {
				return CompletableFuture.failedFuture(failure);
			}
			// Ignore the failure, since a temporary pause must work without a writable
			// store.
			logger.debug("Session '{}': the record of a temporary pause was not changed", this.session, failure);
			return CompletableFuture.completedFuture(null);
		}).thenRun(() -> this.lock.run(() -> pending.remove(entry)));
	}

	private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> operation) {
		try {
			return operation.get();
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private void ended(@Nullable Throwable failure) {
		this.lock.run(() -> {
			if (failure == null) {
				if (this.failing) {
					logger.info("Session '{}': its pauses are stored now", this.session);
				}
				this.failing = false;
				this.backoff.reset();
				return;
			}
			if (!this.failing) {
				logger.warn("Session '{}': a pause or resume holds in this process, but is not stored yet. The write "
						+ "is repeated. {}", this.session, Futures.unwrap(failure).getMessage());
			}
			this.failing = true;
			if (!this.retryScheduled) {
				this.retryScheduled = true;
				this.loop.schedule(this::retry, this.backoff.next());
			}
		});
	}

	private void retry() {
		this.lock.run(() -> this.retryScheduled = false);
		flush();
	}

	private record Entry(PauseStore store, Pause pause) {
	}

}
