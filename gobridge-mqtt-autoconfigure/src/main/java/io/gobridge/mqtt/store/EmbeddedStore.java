package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

	private static final Logger logger = LoggerFactory.getLogger(EmbeddedStore.class);

	private static final int MAX_GROUP = 1024;

	private static final long MAX_GROUP_BYTES = 8 << 20;

	private static final long COMPACT_FROM = 4 << 20;

	private final ReentrantLock lock = new ReentrantLock();

	private final LinkedBlockingQueue<Request<?>> requests = new LinkedBlockingQueue<>();

	private final Path directory;

	private final StoreFailures failures;

	private @Nullable Thread thread;

	private boolean closed;

	/** Whether the file stays open: it was used for more than an inspection. */
	private volatile boolean keepOpen;

	private @Nullable StoreLock held;

	private @Nullable StoreFile file;

	private long compactAt = COMPACT_FROM;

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
		this.directory = directory.toAbsolutePath().normalize();
		this.failures = new StoreFailures(this.directory, keys);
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
		if (!this.keepOpen) {
			this.keepOpen = true;
		}
		return enqueue(operation);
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
		return Files.exists(this.directory.resolve(StoreFile.NAME)) ? enqueue(operation)
				: CompletableFuture.completedFuture(absent);
	}

	private <T extends @Nullable Object> CompletableFuture<T> enqueue(Function<StoreTransaction, T> operation) {
		Request<T> request = new Request<>(operation);
		this.lock.lock();
		try {
			if (this.closed) {
				return CompletableFuture.failedFuture(this.failures.closed());
			}
			if (this.thread == null) {
				Thread worker = Threads.daemon("gobridge-mqtt-store", null, this::run);
				worker.start();
				this.thread = worker;
			}
			this.requests.add(request);
		}
		finally {
			this.lock.unlock();
		}
		return request.result;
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
		Thread running;
		this.lock.lock();
		try {
			running = this.thread;
			if (!this.closed && running != null) {
				this.requests.add(new Request<>(null));
			}
			this.closed = true;
		}
		finally {
			this.lock.unlock();
		}
		if (running != null && running != Thread.currentThread()) {
			joinUninterruptibly(running);
		}
	}

	private static void joinUninterruptibly(Thread thread) {
		boolean interrupted = false;
		while (true) {
			try {
				thread.join();
				break;
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	private void run() {
		// At full size, so that adding a request cannot fail.
		List<Request<?>> group = new ArrayList<>(MAX_GROUP);
		Throwable aborted = null;
		boolean last = false;
		while (!last) {
			try {
				if (aborted != null) {
					fail(group, this.failures.unexpected(aborted));
					last = group.stream().anyMatch((request) -> request.operation == null);
					aborted = null;
				}
				else {
					group.add(this.requests.take());
					last = serve(group);
				}
				group.clear();
				if (!this.keepOpen && this.requests.isEmpty()) {
					closeFile();
				}
				compactIfWorthwhile();
			}
			catch (InterruptedException ex) {
				// Only the store owns this thread, and ends it with a request.
			}
			catch (RuntimeException | Error ex) {
				// Reported in the next round: without memory, reporting may fail too.
				aborted = ex;
				LockSupport.parkNanos(10_000_000);
			}
		}
		closeFile();
	}

	/**
	 * Runs a group of operations and commits it.
	 * @return whether to close the store
	 */
	private boolean serve(List<Request<?>> group) {
		if (group.get(0).operation == null) {
			return true;
		}
		boolean last = false;
		long bytes = 0;
		try {
			StoreFile open = open();
			Request<?> next = group.get(0);
			while (next != null) {
				last |= next.operation == null;
				bytes += next.run(open);
				next = (group.size() < MAX_GROUP && bytes < MAX_GROUP_BYTES) ? this.requests.poll() : null;
				if (next != null) {
					group.add(next);
				}
			}
			open.commit();
			if (group.stream().anyMatch((request) -> request.sawDamage)) {
				// The next operation reads it again, since the file may have been
				// repaired by then.
				abandonFile();
			}
			group.forEach(Request::complete);
			return last;
		}
		catch (IOException ex) {
			fail(group, this.failures.io("written", ex));
		}
		catch (StoreException ex) {
			fail(group, ex);
		}

		return last;
	}

	/**
	 * Memory may be ahead of the disk, so the file is read again.
	 */
	private void fail(List<Request<?>> group, StoreException failure) {
		abandonFile();
		group.forEach((request) -> request.fail(failure));
	}

	private StoreFile open() throws IOException {
		StoreFile open = this.file;
		if (open == null) {
			StoreLock acquired = StoreLock.acquire(this.directory, this.failures);
			try {
				open = StoreFile.open(this.directory, this.failures);
			}
			catch (IOException | RuntimeException | Error ex) {
				acquired.release();
				throw ex;
			}
			this.held = acquired;
			this.file = open;
		}
		return open;
	}

	/**
	 * Compacts the file when most of it is garbage. Failing to do so is not a failure of
	 * the store.
	 */
	private void compactIfWorthwhile() {
		StoreFile open = this.file;
		if (open == null || open.length() < this.compactAt || open.length() < 2 * open.index().liveBytes()) {
			return;
		}
		try {
			this.file = open.compact(this.directory);
			this.compactAt = COMPACT_FROM;
		}
		catch (IOException | RuntimeException | Error ex) {
			this.compactAt = 2 * open.length();
			logger.warn("The store {} could not be compacted and keeps growing. Check that its disk has room for a "
					+ "copy of it", this.directory, ex);
			// Reopening finds out whether the new file has replaced the old one.
			abandonFile();
		}
	}

	private void abandonFile() {
		if (this.file != null) {
			this.file.abandon();
			this.file = null;
		}
		releaseLock();
	}

	private void closeFile() {
		try {
			if (this.file != null) {
				this.file.close();
				this.file = null;
			}
		}
		catch (IOException ex) {
			logger.warn("The store {} could not be closed properly. Nothing is lost", this.directory, ex);
		}
		finally {
			releaseLock();
		}
	}

	private void releaseLock() {
		if (this.held != null) {
			this.held.release();
			this.held = null;
		}
	}

	/**
	 * An operation and its result.
	 */
	private static final class Request<T extends @Nullable Object> {

		private final @Nullable Function<StoreTransaction, T> operation;

		private final CompletableFuture<T> result = new CompletableFuture<>();

		private @Nullable Runnable completion;

		private boolean sawDamage;

		Request(@Nullable Function<StoreTransaction, T> operation) {
			this.operation = operation;
		}

		/**
		 * Runs the operation.
		 * @return how many bytes it adds to the batch
		 */
		long run(StoreFile file) {
			if (this.operation == null) {
				return 0;
			}
			StoreTransaction transaction = new StoreTransaction(file.index());
			try {
				T value = this.operation.apply(transaction);
				this.completion = () -> this.result.complete(value);
			}
			catch (RuntimeException | Error ex) {
				// Its own failure, which does not affect the rest of the group.
				this.completion = () -> this.result.completeExceptionally(ex);
				this.sawDamage = isDamage(ex);
				return 0;
			}
			file.apply(transaction.changes());
			return transaction.changes()
				.stream()
				.mapToLong((change) -> (change.value() != null) ? change.value().length + 64L : 64L)
				.sum();
		}

		private static boolean isDamage(Throwable ex) {
			return ex instanceof StoreException failure && (failure.getKind() == StoreException.Kind.CORRUPT
					|| failure.getKind() == StoreException.Kind.IO);
		}

		void complete() {
			if (this.completion != null) {
				this.completion.run();
			}
		}

		void fail(StoreException failure) {
			this.result.completeExceptionally(failure);
		}

	}

}
