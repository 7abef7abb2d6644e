package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * A small transactional store in one file, for one process at a time. Opened by the first
 * operation, which creates the directory if necessary.
 * <p>
 * Operations run one after the other on the store's thread. Those that queue up while the
 * disk is busy are committed together. When the future of an operation completes, its
 * changes are on the disk: a crash at any time leaves either all of an operation or
 * nothing, and loses nothing that had completed. An operation that fails changes nothing.
 * <p>
 * After a disk failure, everything in memory is dropped, and the next operation reopens
 * the file, so the store recovers without a restart. A file that is damaged, in an
 * unknown format or in use is never changed.
 */
public final class EmbeddedStore implements AutoCloseable {

	/**
	 * The table of dead letters. After a removal from it, the file is
	 * {@linkplain Scrubbing scrubbed}.
	 */
	public static final String DEAD_LETTERS = "dead-letter";

	private final Path directory;

	private final StoreFailures failures;

	private final StoreWorker worker;

	private final boolean view;

	/** Guards the changes of the three fields below it. */
	private final Mutex mutex = new Mutex();

	/** Why operations fail at once, if they do. */
	private volatile @Nullable Supplier<StoreException> refusal;

	private volatile boolean claimed;

	private boolean closed;

	/**
	 * Creates a store. Touches no file.
	 * @param directory the directory of its file
	 */
	public EmbeddedStore(Path directory) {
		this(directory, "gobridge.mqtt.");
	}

	/**
	 * Creates a store of a session that is not the default one. Touches no file.
	 * @param directory the directory of its file
	 * @param keys the prefix of the session's property keys, for messages
	 */
	public EmbeddedStore(Path directory, String keys) {
		this(directory, keys, SessionClock.SYSTEM);
	}

	EmbeddedStore(Path directory, String keys, SessionClock clock) {
		this.directory = directory.toAbsolutePath().normalize();
		this.failures = new StoreFailures(this.directory, keys);
		this.worker = new StoreWorker(this.failures, clock);
		this.view = false;
	}

	private EmbeddedStore(EmbeddedStore shared) {
		this.directory = shared.directory;
		this.failures = shared.failures;
		this.worker = shared.worker;
		this.view = true;
	}

	/**
	 * Gives another application context access to the same records.
	 * @return a store that stands by and closes without affecting this one
	 */
	public EmbeddedStore view() {
		return new EmbeddedStore(this);
	}

	/**
	 * Sets whom the lock file names when the store is opened.
	 * @param owner whose messages the directory holds
	 */
	public void ownedBy(StoreOwner owner) {
		this.worker.owner(owner);
	}

	/**
	 * Says why operations are refused without an attempt, as they are in a standby.
	 * @return what they fail with, or {@code null} if they are attempted
	 */
	public @Nullable StoreException refusal() {
		Supplier<StoreException> refusal = this.refusal;
		return (refusal != null) ? refusal.get() : null;
	}

	/**
	 * Returns whether there is a {@link #refusal()}.
	 * @return whether operations are refused
	 */
	public boolean isRefusing() {
		return this.refusal != null;
	}

	SharedLock lock() {
		return this.worker.directoryLock();
	}

	boolean isClaimed() {
		return this.claimed;
	}

	/** Keeps the lock, which the caller holds, and admits operations. */
	void claim() throws IOException {
		this.mutex.lock();
		try {
			if (this.closed) {
				throw this.failures.closed();
			}
			if (!this.claimed) {
				lock().tryAcquire().orThrow(this.failures);
				this.claimed = true;
			}
			this.refusal = null;
		}
		finally {
			this.mutex.unlock();
		}
	}

	/**
	 * Finishes what was submitted, lets go of file and lock, and refuses what follows.
	 */
	void refuse(Supplier<StoreException> refusal) {
		this.mutex.run(() -> {
			if (this.closed) {
				return;
			}
			this.refusal = refusal;
			this.worker.release(this);
			if (this.claimed) {
				this.claimed = false;
				lock().release();
			}
		});
	}

	/**
	 * Returns where the store is.
	 * @return the absolute path of its directory
	 */
	public Path directory() {
		return this.directory;
	}

	/**
	 * Runs an operation on the thread of the store. It must not block.
	 * @param <T> the type of the result
	 * @param operation reads and writes through the transaction
	 * @return its result, once its changes are on the disk; fails with what it threw, or
	 * with a {@link StoreException}. Completes on the thread of the store, which must not
	 * be blocked
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submit(Function<StoreTransaction, T> operation) {
		StoreException refusal = refusal();
		if (refusal != null) {
			return CompletableFuture.failedFuture(refusal);
		}
		this.worker.keepOpenFor(this);
		if (isRefusing()) {
			// The store began to refuse operations after the first check. Undo
			// keepOpenFor, or the directory would stay locked for an unused store.
			this.worker.release(this);
		}
		return this.worker.enqueue(operation);
	}

	/** Like {@link #submit}, for an operation without a result. */
	public CompletableFuture<Void> update(Consumer<StoreTransaction> operation) {
		return this.<@Nullable Void>submit((transaction) -> {
			operation.accept(transaction);
			return null;
		});
	}

	/**
	 * Runs a reading operation without creating the store, and without keeping other
	 * processes out of it afterwards.
	 * @param <T> the type of the result
	 * @param operation the operation
	 * @param absent the result if there is no store
	 * @return completes like {@link #submit}
	 */
	public <T> CompletableFuture<T> inspect(Function<StoreTransaction, T> operation, T absent) {
		return ifPresent(() -> this.worker.enqueue(operation), absent);
	}

	/**
	 * Rewrites the file without the bytes of deleted records. That needs room for a copy
	 * of the live records, and other operations wait meanwhile.
	 * @return completes like {@link #submit}, with whether there was a file
	 */
	public CompletableFuture<Boolean> compact() {
		return ifPresent(this.worker::enqueueCompaction, false);
	}

	private <T> CompletableFuture<T> ifPresent(Supplier<CompletableFuture<T>> request, T absent) {
		StoreException refusal = refusal();
		if (refusal != null) {
			return CompletableFuture.failedFuture(refusal);
		}
		return Files.exists(this.directory.resolve(StoreFile.NAME)) ? request.get()
				: CompletableFuture.completedFuture(absent);
	}

	/** Like {@link #inspect}, for a deletion, which needs no store to be created. */
	public CompletableFuture<Boolean> updateIfPresent(Consumer<StoreTransaction> operation) {
		return inspect((transaction) -> {
			operation.accept(transaction);
			return true;
		}, false);
	}

	/**
	 * Runs an operation and waits for it.
	 * @param <T> the type of the result
	 * @param operation reads and writes through the transaction
	 * @return its result; its changes are on the disk
	 * @throws StoreException if the store failed
	 */
	public <T extends @Nullable Object> T call(Function<StoreTransaction, T> operation) {
		return Futures.join(submit(operation));
	}

	/**
	 * Finishes what was submitted and closes the file. Further operations fail.
	 */
	@Override
	public void close() {
		this.mutex.run(() -> {
			refuse(this.failures::closed);
			this.closed = true;
		});
		if (!this.view) {
			this.worker.close();
		}
	}

}
