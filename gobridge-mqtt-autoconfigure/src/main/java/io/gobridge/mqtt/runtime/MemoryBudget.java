package io.gobridge.mqtt.runtime;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * A part of the heap that several sessions use for one purpose. Each has a floor that no
 * other can take. Beyond that it borrows from the common rest, as much as it leaves to
 * the others. Thread-safe.
 */
public final class MemoryBudget {

	/** All floors together are one part in this many. */
	private static final int FLOORS = 4;

	private final long floor;

	private final long common;

	private final IntSupplier sessions;

	private final AtomicLong lent = new AtomicLong();

	private MemoryBudget(long floor, long common, IntSupplier sessions) {
		this.floor = floor;
		this.common = common;
		this.sessions = sessions;
	}

	/** Gives each share the same limit, and lends nothing. */
	public static MemoryBudget fixed(long bytes) {
		return new MemoryBudget(bytes, 0, () -> 1);
	}

	/**
	 * Creates the budget of sessions that come and go.
	 * @param maxSessions for how many a floor is set aside
	 * @param sessions how many there are now; at least one
	 */
	public static MemoryBudget common(long total, long maxSessions, IntSupplier sessions) {
		return new MemoryBudget(floor(total, maxSessions), total - total / FLOORS, sessions);
	}

	/** The bytes of a total that each of some sessions is sure to get. */
	public static long floor(long total, long sessions) {
		return Math.max(1, total / FLOORS / sessions);
	}

	/** An even part for each present session, for a limit that only sets a pace. */
	public long evenPart() {
		return this.floor + this.common / this.sessions.getAsInt();
	}

	public Share newShare() {
		return new Share();
	}

	private long loan(long held) {
		return (this.common > 0 && held > this.floor) ? held - this.floor : 0;
	}

	/**
	 * What one session holds. Its user checks the limit, and may pass it by a message.
	 */
	public final class Share {

		/** So far below zero that no late charge leads to a loan. */
		private static final long CLOSED = Long.MIN_VALUE / 2;

		private final AtomicLong held = new AtomicLong();

		public long floor() {
			return MemoryBudget.this.floor;
		}

		public long held() {
			return Math.max(0, this.held.get());
		}

		public boolean hasLoan() {
			return loan(held()) > 0;
		}

		/** The most that it may hold now. That changes with the loans of the others. */
		public long limit() {
			MemoryBudget budget = MemoryBudget.this;
			long left = Math.max(0, budget.common - Math.max(0, budget.lent.get() - loan(held())));
			return budget.floor + ((budget.sessions.getAsInt() > 1) ? left / 2 : left);
		}

		/** What it may still take; negative beyond the limit. */
		public long free() {
			return limit() - held();
		}

		/** Counts bytes, or with a negative number gives them back. */
		public void add(long bytes) {
			long before = this.held.getAndAdd(bytes);
			changed(before, before + bytes);
		}

		/** Replaces the count. Not at the same time as another change. */
		public void set(long bytes) {
			add(bytes - held());
		}

		/**
		 * Replaces the count, and sets further bytes aside as far as the limit allows.
		 * @return how many of the further bytes it got
		 */
		public long reserve(long bytes, long further) {
			synchronized (MemoryBudget.this) {
				long granted = Math.max(0, Math.min(further, limit() - bytes));
				set(bytes + granted);
				return granted;
			}
		}

		/** Gives everything back, and counts no more. */
		public void close() {
			changed(this.held.getAndSet(CLOSED), 0);
		}

		private void changed(long before, long after) {
			long borrowed = loan(after) - loan(before);
			if (borrowed != 0) {
				MemoryBudget.this.lent.addAndGet(borrowed);
			}
		}

	}

}
