package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * Internal. The heap that large payloads may take beyond the budgets of their sessions. A
 * session or route may exceed its {@link MemoryBudget} by one message, so that it always
 * makes progress. If hundreds of them did that with a large payload, the heap would not
 * suffice. So they borrow that room from the whole process, and take turns.
 * <p>
 * Each stage of a message has an overdraft of its own, so that messages which wait for a
 * stage cannot keep others from finishing it. An overdraft lends to anybody until its
 * limit is reached, and so exceeds that by one loan. The limits are small, since a
 * payload is copied at most stages, and all stages can be busy at once. Thread-safe.
 */
public enum Overdraft {

	/** For packets that connections are reading. */
	PACKETS(16),

	/** For messages that are not acknowledged yet. */
	UNACKNOWLEDGED(32),

	/** For the copies that inboxes make while they write or read. */
	COPIES(32),

	/** For messages that routes have read from their inboxes. */
	ROUTES(16),

	/** For messages of held keys that routes have read again. */
	RECALLS(32),

	/** For payloads that lanes have inflated, or converted to many objects. */
	CONVERSIONS(8),

	/** For messages that were stored for later, and are being retried. */
	RETRIES(32),

	/** For dead letters on their way from an inbox to their store. */
	DEAD_LETTERS(32);

	/** The bytes up to which a payload needs no overdraft. */
	public static final int SMALL = 256 << 10;

	/** A budget must have room for a large message this many times, for its copies. */
	private static final int MARGIN = 4;

	/**
	 * How long {@link #hold} waits while nothing is repaid. The borrowers may be waiting
	 * for a lock that the waiting thread has in a database.
	 */
	private static final long PATIENCE = Duration.ofSeconds(30).toNanos();

	private static final long POLL_MILLIS = 100;

	private final long limit;

	private final Mutex lock = new Mutex();

	private final Condition repaid = this.lock.newCondition();

	/** The accounts whose threads wait, in the order in which they are served. */
	private final Deque<Account> line = new ArrayDeque<>();

	/** What to call at the next repayment, for the accounts that were refused. */
	private final Set<Runnable> refused = new LinkedHashSet<>();

	private final ThreadLocal<@Nullable Scope> scopes = new ThreadLocal<>();

	private volatile long lent;

	private volatile long changedAt;

	Overdraft(int shareOfHeap) {
		this.limit = Runtime.getRuntime().maxMemory() / shareOfHeap;
	}

	public static boolean isLarge(long bytes) {
		return bytes > SMALL;
	}

	/** Whether a large message fits into the room of a budget without an overdraft. */
	public static boolean fits(long bytes, long room) {
		return MARGIN * bytes <= room;
	}

	public boolean hasRoom() {
		return this.lent < this.limit;
	}

	/**
	 * Whether the limit is reached, and nothing has changed for this many nanoseconds.
	 */
	public boolean isStalled(long nanos) {
		return !hasRoom() && SessionClock.SYSTEM.nanoTime() - this.changedAt >= nanos;
	}

	public Account newAccount() {
		return new Account();
	}

	/** Lets the calling thread {@link #hold} room, until it closes the result. */
	public Scope open() {
		Scope scope = new Scope(this.scopes.get());
		this.scopes.set(scope);
		return scope;
	}

	/**
	 * Raises the loan of the calling thread's {@link Scope} to this size. Waits for its
	 * turn, unless the scope has a loan already. Does nothing outside a scope.
	 */
	public void hold(long bytes) {
		Scope scope = isLarge(bytes) ? this.scopes.get() : null;
		if (scope == null) {
			return;
		}
		Account account = scope.account;
		if (account.held == 0) {
			account.take(bytes, () -> isStalled(PATIENCE) && restartWait());
		}
		this.lock.run(() -> account.add(Math.max(0, bytes - account.held)));
	}

	/** Lets one waiting thread go ahead, and makes the others wait again. */
	private boolean restartWait() {
		this.changedAt = SessionClock.SYSTEM.nanoTime();
		return true;
	}

	/** The loans of one borrower. */
	public final class Account {

		private volatile long held;

		private Account() {
		}

		public long held() {
			return this.held;
		}

		/** Borrows if there is room. Never blocks. */
		public boolean tryTake(long bytes) {
			return Overdraft.this.lock.get(() -> hasRoom() && add(bytes));
		}

		/**
		 * Borrows if there is room. Never blocks.
		 * @param retry called once after a refusal, on any thread, when something has
		 * been repaid. It must not block. The same instance is called only once for
		 * several refusals
		 */
		public boolean tryTake(long bytes, Runnable retry) {
			return Overdraft.this.lock.get(() -> {
				if (!hasRoom()) {
					Overdraft.this.refused.add(retry);
					return false;
				}
				return add(bytes);
			});
		}

		/**
		 * Waits for its turn, and borrows.
		 * @param givesUp asked regularly during the wait, under the overdraft's lock
		 * @return whether it has borrowed
		 */
		public boolean take(long bytes, BooleanSupplier givesUp) {
			Overdraft pool = Overdraft.this;
			pool.lock.lock();
			try {
				pool.line.add(this);
				while (pool.line.peek() != this || !hasRoom()) {
					if (givesUp.getAsBoolean()) {
						return false;
					}
					pool.repaid.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
				}
				return add(bytes);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				return false;
			}
			finally {
				pool.line.remove(this);
				pool.repaid.signalAll();
				pool.lock.unlock();
			}
		}

		private boolean add(long bytes) {
			Overdraft.this.changedAt = SessionClock.SYSTEM.nanoTime();
			this.held += bytes;
			Overdraft.this.lent += bytes;
			return true;
		}

		/** Repays bytes, but never more than is owed. */
		public void repay(long bytes) {
			lower(0, bytes);
		}

		/** Repays what is owed beyond this size. */
		public void lowerTo(long bytes) {
			lower(bytes, Long.MAX_VALUE);
		}

		private void lower(long floor, long most) {
			if (this.held <= floor || most == 0) {
				return;
			}
			Overdraft pool = Overdraft.this;
			pool.lock.get(() -> {
				add(-Math.max(0, Math.min(most, this.held - floor)));
				pool.repaid.signalAll();
				List<Runnable> retries = List.copyOf(pool.refused);
				pool.refused.clear();
				return retries;
			}).forEach(Runnable::run);
		}

	}

	/** A stretch of one thread's work, at whose end its loan is repaid. */
	public final class Scope implements AutoCloseable {

		private final Account account = new Account();

		private final @Nullable Scope outer;

		private Scope(@Nullable Scope outer) {
			this.outer = outer;
		}

		/** Repays the loan, and stays open. */
		public void repay() {
			this.account.lowerTo(0);
		}

		@Override
		public void close() {
			Overdraft.this.scopes.set(this.outer);
			repay();
		}

	}

}
