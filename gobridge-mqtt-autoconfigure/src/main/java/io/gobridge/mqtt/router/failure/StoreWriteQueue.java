package io.gobridge.mqtt.router.failure;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Mutex;

/**
 * Limits the bytes handed to a store at a time. A store copies each record, and keeps the
 * copy until it is written. A write that waits here needs no copy, and can be cancelled
 * if its message has been left to the broker meanwhile.
 */
public final class StoreWriteQueue {

	private final LongSupplier limit;

	private final Mutex lock = new Mutex();

	private final Deque<Write> waiting = new ArrayDeque<>();

	private long inFlight;

	/**
	 * The bytes that were queued since the queue was last empty, or was last searched for
	 * writes that are no longer needed.
	 */
	private long unchecked;

	private boolean draining;

	public StoreWriteQueue(LongSupplier limit) {
		this.limit = limit;
	}

	/**
	 * Starts a write now if there is room. Otherwise queues the write behind the earlier
	 * writes.
	 * @param owed whether the broker still waits for the acknowledgement; once it does
	 * not, a queued write may be failed without an attempt
	 */
	public CompletableFuture<Void> submit(int bytes, BooleanSupplier owed, Supplier<CompletableFuture<Void>> action) {
		Write write = new Write(bytes, owed.getAsBoolean() ? owed : () -> true, action, new CompletableFuture<>());
		List<Write> abandoned = new ArrayList<>();
		boolean now = this.lock.get(() -> {
			if (this.waiting.isEmpty() && this.inFlight < this.limit.getAsLong()) {
				this.inFlight += bytes;
				this.unchecked = 0;
				return true;
			}
			this.waiting.add(write);
			this.unchecked += bytes;
			if (this.unchecked >= this.limit.getAsLong()) {
				this.unchecked = 0;
				this.waiting.removeIf((queued) -> !queued.needed.getAsBoolean() && abandoned.add(queued));
			}
			return false;
		});
		abandoned.forEach((queued) -> queued.result
			.completeExceptionally(new IllegalStateException("The store did not keep up before the connection ended")));
		if (now) {
			start(write);
		}
		return write.result;
	}

	private void start(Write write) {
		// thenCompose turns whatever the action throws, errors included, into a failure.
		CompletableFuture.completedFuture(write.action).thenCompose(Supplier::get).whenComplete((none, failure) -> {
			Futures.complete(write.result, null, (failure != null) ? Futures.unwrap(failure) : null);
			finished(write);
		});
	}

	private void finished(Write write) {
		this.lock.run(() -> {
			this.inFlight -= write.bytes;
			// If drain() is running, its loop starts the next write. Calling it again
			// would recurse deeply with a store that completes writes at once.
			if (!this.draining) {
				drain();
			}
		});
	}

	private void drain() {
		while (!this.waiting.isEmpty() && this.inFlight < this.limit.getAsLong()) {
			Write next = this.waiting.remove();
			this.inFlight += next.bytes;
			this.draining = true;
			this.lock.unlock();
			try {
				start(next);
			}
			finally {
				this.lock.lock();
				this.draining = false;
			}
		}
	}

	private record Write(int bytes, BooleanSupplier needed, Supplier<CompletableFuture<Void>> action,
			CompletableFuture<Void> result) {
	}

}
