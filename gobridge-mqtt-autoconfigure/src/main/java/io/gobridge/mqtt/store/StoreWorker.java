package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the thread and the file of an {@link EmbeddedStore}. Several {@code EmbeddedStore}
 * instances, called views, can share one worker. Queued operations are committed
 * together, as a group.
 */
final class StoreWorker {

	private static final Logger logger = LoggerFactory.getLogger(EmbeddedStore.class);

	private static final int MAX_GROUP = 1024;

	private static final long MAX_GROUP_BYTES = 8 << 20;

	private static final long COMPACT_FROM = 4 << 20;

	private final ReentrantLock lock = new ReentrantLock();

	private final LinkedBlockingQueue<Request<?>> requests = new LinkedBlockingQueue<>();

	private final Path directory;

	private final StoreFailures failures;

	private volatile @Nullable Thread thread;

	/** Completes when the thread runs, since only then can it be joined. */
	private final CompletableFuture<Void> started = new CompletableFuture<>();

	private boolean closed;

	/**
	 * The views that keep the file open. A view that only inspects the store is not among
	 * them.
	 */
	private final Set<EmbeddedStore> keepers = ConcurrentHashMap.newKeySet();

	private final SharedLock directoryLock;

	private volatile @Nullable StoreOwner owner;

	private @Nullable StoreLock held;

	/**
	 * Whether the current group has already checked that the file was not deleted or
	 * moved.
	 */
	private boolean inPlace;

	private @Nullable StoreFile file;

	private long compactAt = COMPACT_FROM;

	private final SessionClock clock;

	/** The clock's reading at which the next round of scrubbing is due. */
	private long scrubAt;

	StoreWorker(StoreFailures failures, SessionClock clock) {
		this.clock = clock;
		this.scrubAt = clock.nanoTime() + Scrubbing.FIRST_DELAY.toNanos();
		this.directory = failures.directory();
		this.failures = failures;
		this.directoryLock = new SharedLock(this.directory);
	}

	SharedLock directoryLock() {
		return this.directoryLock;
	}

	/** Sets the owner that the lock file names from now on. */
	void owner(StoreOwner owner) {
		this.owner = owner;
	}

	void keepOpenFor(EmbeddedStore view) {
		if (!this.keepers.contains(view)) {
			this.keepers.add(view);
		}
	}

	/**
	 * Waits for the submitted operations, and closes the file unless another view keeps
	 * it open.
	 */
	void release(EmbeddedStore view) {
		if (this.keepers.remove(view)) {
			// The worker signals that it has served a close request by cancelling the
			// request's future.
			CompletableFuture<Boolean> released = enqueue(new Request<>(null, false));
			if (Thread.currentThread() != this.thread) {
				released.exceptionally((served) -> true).join();
			}
		}
	}

	<T extends @Nullable Object> CompletableFuture<T> enqueue(Function<StoreTransaction, T> operation) {
		return enqueue(new Request<>(operation, false));
	}

	/** Queues a compaction. Those that are served in one group share the work. */
	CompletableFuture<Boolean> enqueueCompaction() {
		Request<Boolean> request = new Request<>((transaction) -> true, false);
		request.compacts = true;
		return enqueue(request);
	}

	private <T extends @Nullable Object> CompletableFuture<T> enqueue(Request<T> request) {
		this.lock.lock();
		try {
			if (this.closed) {
				return CompletableFuture.failedFuture(this.failures.closed());
			}
			if (this.thread == null) {
				Thread worker = Threads.detached("gobridge-mqtt-store", null, this::run);
				Threads.start(worker);
				this.thread = worker;
			}
			this.requests.add(request);
		}
		finally {
			this.lock.unlock();
		}
		return request.result;
	}

	/** Finishes what was submitted and closes the file. Further operations fail. */
	void close() {
		Thread running;
		this.lock.lock();
		try {
			running = this.thread;
			if (!this.closed && running != null) {
				this.requests.add(new Request<>(null, true));
			}
			this.closed = true;
		}
		finally {
			this.lock.unlock();
		}
		if (running != null && running != Thread.currentThread()) {
			this.started.join();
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
		this.started.complete(null);
		// Allocate the full capacity now, so that adding a request cannot fail for lack
		// of memory.
		List<Request<?>> group = new ArrayList<>(MAX_GROUP);
		Throwable aborted = null;
		boolean last = false;
		while (!last) {
			try {
				if (aborted != null) {
					fail(group, this.failures.unexpected(aborted));
					last = group.stream().anyMatch((request) -> request.last);
					aborted = null;
				}
				else {
					Request<?> first = awaitRequest();
					if (first != null) {
						group.add(first);
						last = serve(group);
					}
				}
				group.clear();
				if (this.keepers.isEmpty() && this.requests.isEmpty()) {
					closeFile();
				}
				scrub();
				compactIfWorthwhile();
			}
			catch (InterruptedException ex) {
				// Ignore the interrupt: only a close request ends this thread.
			}
			catch (RuntimeException | Error ex) {
				// Fail the group's requests in the next iteration, inside the try block.
				// If memory is exhausted, doing it here could throw again and end this
				// thread.
				aborted = ex;
				LockSupport.parkNanos(10_000_000);
			}
		}
		closeFile();
	}

	/** Takes the next request, or returns {@code null} when it is time to scrub. */
	private @Nullable Request<?> awaitRequest() throws InterruptedException {
		StoreFile open = this.file;
		if (open == null || !open.index().needsScrubbing()) {
			return this.requests.take();
		}
		Duration wait = Duration.ofNanos(open.isCopying() ? 0 : this.scrubAt - this.clock.nanoTime());
		return this.requests.poll(this.clock.realTime(wait).toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Runs a group of operations and commits it.
	 * @return whether to close the store
	 */
	private boolean serve(List<Request<?>> group) {
		Request<?> first = group.get(0);
		if (first.operation == null) {
			if (this.keepers.isEmpty()) {
				closeFile();
			}
			first.complete();
			return first.last;
		}
		long bytes = 0;
		this.inPlace = false;
		try {
			StoreFile open = open();
			Request<?> next = first;
			while (next != null) {
				bytes += next.run(open, this::refusalOfChanges);
				next = (group.size() < MAX_GROUP && bytes < MAX_GROUP_BYTES) ? pollOperation() : null;
				if (next != null) {
					group.add(next);
				}
			}
			open.commit();
			if (group.stream().anyMatch((request) -> request.sawDamage)) {
				// Drop what was read from the damaged file. The next operation reads the
				// file again, and it may have been repaired by then.
				abandonFile();
			}
			if (group.stream().anyMatch((request) -> request.compacts)) {
				// The other operations are committed, whether or not the compaction
				// succeeds.
				group.stream().filter((request) -> !request.compacts).forEach(Request::complete);
				if (!compactDurably()) {
					// The file stays open, since reading it again would hold up all its
					// users.
					StoreException refusal = noRoomForCopy(open);
					group.forEach((request) -> request.fail(refusal));
				}
			}
			group.forEach(Request::complete);
		}
		catch (IOException ex) {
			fail(group, this.failures.io("written", ex));
		}
		catch (StoreException ex) {
			fail(group, ex);
		}

		return false;
	}

	/**
	 * Returns the exception with which writes are refused if the file is gone, or
	 * {@code null} if writes are allowed. A deleted file stays open for reading, so that
	 * its records can be exported.
	 */
	private @Nullable StoreException refusalOfChanges() {
		this.inPlace = this.inPlace || !isGone();
		return this.inPlace ? null : StoreDirectory.explainGone(this.directory);
	}

	private boolean isGone() {
		return (this.held != null && this.held.isGone()) || Files.notExists(this.directory.resolve(StoreFile.NAME));
	}

	/**
	 * Takes the next queued operation for this group. A close request stays queued, to be
	 * served alone.
	 */
	private @Nullable Request<?> pollOperation() {
		Request<?> next = this.requests.peek();
		return (next != null && next.operation != null) ? this.requests.poll() : null;
	}

	/**
	 * Fails all requests of a group, and closes the file so that the next operation reads
	 * it again. The index in memory may have changes that never reached the disk.
	 */
	private void fail(List<Request<?>> group, StoreException failure) {
		abandonFile();
		group.forEach((request) -> request.fail(failure));
	}

	private StoreFile open() throws IOException {
		StoreFile open = this.file;
		if (open == null) {
			StoreLock acquired = this.directoryLock.tryAcquire().orThrow(this.failures);
			this.held = acquired;
			try {
				// The directory may have been deleted while the file was closed and a
				// DirectoryClaim kept the lock.
				if (acquired.isGone()) {
					throw StoreDirectory.explainGone(this.directory);
				}
				acquired.sign(this.owner);
				open = StoreFile.open(this.directory, this.failures);
			}
			catch (IOException | RuntimeException | Error ex) {
				releaseLock();
				throw ex;
			}
			this.file = open;
		}
		return open;
	}

	/**
	 * Compacts the file, so that not even a power loss brings the old file back.
	 * @return {@code false} if the volume has no room for the copy
	 */
	private boolean compactDurably() {
		try {
			StoreFile open = open();
			if (isGone()) {
				// The file at this path, if any, belongs to somebody else now.
				throw StoreDirectory.explainGone(this.directory);
			}
			if (!compact(open)) {
				return false;
			}
			StoreIo.forceDirectory(this.directory);
			return true;
		}
		catch (IOException ex) {
			throw this.failures.io("compacted", ex);
		}
	}

	/**
	 * Takes a step of the compaction that removes deleted dead letters, if that is due.
	 * Operations are served between the steps. If it fails or lacks room, the next round
	 * tries again.
	 */
	private void scrub() {
		StoreFile open = this.file;
		if (open == null || !open.index().needsScrubbing()
				|| (!open.isCopying() && this.clock.nanoTime() - this.scrubAt < 0)) {
			return;
		}
		this.scrubAt = this.clock.nanoTime() + Scrubbing.INTERVAL.toNanos();
		try {
			if (isGone()) {
				open.dropCopy();
			}
			else if (open.isCopying() || open.beginCopy()) {
				this.file = open.continueCopy(true);
			}
		}
		catch (IOException | RuntimeException | Error ex) {
			logger.warn("The store {} could not be compacted, and still has the bytes of deleted dead letters. "
					+ "Check its disk", this.directory, ex);
			abandonFile();
		}
	}

	/**
	 * Compacts the file when most of it is garbage. If the compaction fails, the store
	 * continues to work.
	 */
	private void compactIfWorthwhile() {
		StoreFile open = this.file;
		if (open == null || open.length() < this.compactAt || open.length() < 2 * open.index().liveBytes()
				|| open.isCopying() || isGone()) {
			return;
		}
		try {
			if (!compact(open)) {
				if (this.compactAt == COMPACT_FROM) {
					logger.warn(noRoomForCopy(open).getMessage());
				}
				this.compactAt = open.length() + COMPACT_FROM;
			}
		}
		catch (IOException | RuntimeException | Error ex) {
			this.compactAt = 2 * open.length();
			logger.warn("The store {} could not be compacted and keeps growing. Check that its disk has room for a "
					+ "copy of it", this.directory, ex);
			// The compacted file may or may not have replaced the old file, so reopen
			// whichever is there.
			abandonFile();
		}
	}

	private boolean compact(StoreFile open) throws IOException {
		if (!open.beginCopy()) {
			return false;
		}
		while (open.isCopying()) {
			this.file = open.continueCopy(false);
		}
		this.compactAt = COMPACT_FROM;
		return true;
	}

	private StoreException noRoomForCopy(StoreFile open) {
		return this.failures.failure(StoreException.Kind.FULL,
				"is not compacted: its copy of " + ((open.index().liveBytes() >> 20) + 1)
						+ " MB does not fit on the volume beside the reserve of the inboxes",
				StoreDirectory.MAKE_ROOM + " " + Runbook.STORE_FULL, null);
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
			this.held = null;
			this.directoryLock.release();
		}
	}

	/**
	 * An operation and its result. Without an operation, it asks to close the file.
	 */
	private static final class Request<T extends @Nullable Object> {

		private final @Nullable Function<StoreTransaction, T> operation;

		private final CompletableFuture<T> result = new CompletableFuture<>();

		private @Nullable Runnable completion;

		private boolean sawDamage;

		/** Whether the file is compacted before this request completes. */
		private boolean compacts;

		/** Whether the worker thread ends after this request. */
		private final boolean last;

		Request(@Nullable Function<StoreTransaction, T> operation, boolean last) {
			this.operation = operation;
			this.last = last;
		}

		/**
		 * Runs the operation.
		 * @return how many bytes it adds to the batch
		 */
		long run(StoreFile file, Supplier<@Nullable StoreException> refusalOfChanges) {
			if (this.operation == null) {
				return 0;
			}
			StoreTransaction transaction = new StoreTransaction(file.index());
			try {
				T value = this.operation.apply(transaction);
				this.completion = () -> this.result.complete(value);
			}
			catch (RuntimeException | Error ex) {
				// Only this operation fails. The rest of the group is still committed.
				this.completion = () -> this.result.completeExceptionally(ex);
				this.sawDamage = isDamage(ex);
				return 0;
			}
			StoreException refusal = transaction.changes().isEmpty() ? null : refusalOfChanges.get();
			if (refusal != null) {
				this.completion = () -> fail(refusal);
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
			else {
				this.result.cancel(false);
			}
		}

		void fail(StoreException failure) {
			this.result.completeExceptionally(failure);
		}

	}

}
