package io.gobridge.mqtt.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * A part of the heap that several sessions share for one purpose. Each session has a
 * guaranteed minimum, the {@code floor}. Beyond that, it borrows from a common pool. If
 * there are several sessions, each may borrow at most half of the bytes that the others
 * have not borrowed. Thread-safe.
 */
public final class MemoryBudget {

	/** The floors of all sessions together take {@code 1/FLOORS} of the budget. */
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

	/**
	 * Creates a budget that gives each {@link Share} the same fixed limit, and has no
	 * common pool.
	 */
	public static MemoryBudget fixed(long bytes) {
		return new MemoryBudget(bytes, 0, () -> 1);
	}

	/**
	 * Creates the budget of sessions that come and go.
	 * @param maxSessions the number of sessions for which a floor is set aside
	 * @param sessions how many there are now; at least one
	 */
	public static MemoryBudget common(long total, long maxSessions, IntSupplier sessions) {
		return new MemoryBudget(floor(total, maxSessions), total - total / FLOORS, sessions);
	}

	/** The floor of each session, if this many sessions share a total. */
	public static long floor(long total, long sessions) {
		return Math.max(1, total / FLOORS / sessions);
	}

	/**
	 * The floor plus an equal part of the common pool. The result ignores what the
	 * sessions have borrowed at the moment, so it suits only soft limits such as page
	 * sizes.
	 */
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
	 * The bytes that one session holds. The caller enforces the limit, and may exceed it
	 * by one message. A large one needs an {@link Overdraft} for that.
	 */
	public final class Share {

		/**
		 * The value of {@code held} after the share is closed. It is so far below zero
		 * that bytes added later borrow nothing from the pool.
		 */
		private static final long CLOSED = Long.MIN_VALUE / 2;

		private final AtomicLong held = new AtomicLong();

		private final Map<Overdraft, Overdraft.Account> overdrafts = new ConcurrentHashMap<>();

		public long floor() {
			return MemoryBudget.this.floor;
		}

		public long held() {
			return Math.max(0, this.held.get());
		}

		public boolean hasLoan() {
			return loan(held()) > 0;
		}

		/**
		 * The most that this share may hold now, which depends on how much the other
		 * shares have borrowed.
		 */
		public long limit() {
			MemoryBudget budget = MemoryBudget.this;
			long left = Math.max(0, budget.common - Math.max(0, budget.lent.get() - loan(held())));
			return budget.floor + ((budget.sessions.getAsInt() > 1) ? left / 2 : left);
		}

		/** The bytes that this share may still take; negative beyond the limit. */
		public long free() {
			return limit() - held();
		}

		/** Adds bytes to this share, or releases them if the number is negative. */
		public void add(long bytes) {
			long before = this.held.getAndAdd(bytes);
			changed(before, before + bytes);
		}

		/**
		 * Sets the bytes held. Must not run concurrently with another change of this
		 * share.
		 */
		public void set(long bytes) {
			add(bytes - held());
		}

		/**
		 * Sets the bytes held, and reserves further bytes as far as the limit allows.
		 * @return how many of the further bytes were granted
		 */
		public long reserve(long bytes, long further) {
			synchronized (MemoryBudget.this) {
				long granted = Math.max(0, Math.min(further, limit() - bytes));
				set(bytes + granted);
				return granted;
			}
		}

		/**
		 * Adds the bytes of a large message, if it {@linkplain Overdraft#fits fits} into
		 * what is free.
		 */
		public boolean addIfFits(long bytes) {
			synchronized (MemoryBudget.this) {
				boolean fits = Overdraft.fits(bytes, free());
				add(fits ? bytes : 0);
				return fits;
			}
		}

		/** This share's account for the large messages that do not fit into it. */
		public Overdraft.Account overdraft(Overdraft stage) {
			return this.overdrafts.computeIfAbsent(stage, Overdraft::newAccount);
		}

		/** Returns all borrowed bytes to the pool. Later changes have no effect. */
		public void close() {
			this.overdrafts.values().forEach((account) -> account.lowerTo(0));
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
