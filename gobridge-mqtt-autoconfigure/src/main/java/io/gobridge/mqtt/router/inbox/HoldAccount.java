package io.gobridge.mqtt.router.inbox;

import java.time.Duration;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.Degradation.Reason;

/**
 * The heap that the bookkeeping of one route's held messages takes. A route may take as
 * much as it leaves to the others of its session; at that bound it reads no further, and
 * this reports it. Guarded by the lock of the feed.
 */
final class HoldAccount {

	/** A row in the list of its key, and one in the progress of its queue. */
	static final int MESSAGE_BYTES = 48;

	/** A key or a held state, each with what failure handling keeps for it. */
	static final int OBJECT_BYTES = 640;

	/** Keeps a checkpoint at about a megabyte for a route, however large the heap. */
	private static final long MAX_POOL = 128L << 20;

	private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

	private final RouterContext context;

	private final String route;

	private final MemoryBudget.Share pool;

	private final Mutex lock;

	private final Runnable pump;

	private long used;

	/** How many keys wait to be resumed. */
	private int waits;

	/** Whether a key has waited since the last check. */
	private boolean waited;

	private boolean checking;

	private boolean closed;

	/**
	 * Opens an empty account.
	 * @param pump runs now and then at the bound, since another route may make room
	 */
	HoldAccount(RouterContext context, String route, MemoryBudget.Share pool, Mutex lock, Runnable pump) {
		this.context = context;
		this.route = route;
		this.pool = pool;
		this.lock = lock;
		this.pump = pump;
	}

	/** What the routes of the session may still take. */
	private long free() {
		return Math.min(MAX_POOL, this.pool.limit()) - this.pool.held();
	}

	/** Counts bytes, or with a negative number gives them back. */
	void charge(long bytes) {
		if (this.closed) {
			return;
		}
		this.used += bytes;
		this.pool.add(bytes);
	}

	void beginWait() {
		this.waits++;
		this.waited = true;
	}

	void endWait() {
		this.waits--;
	}

	/** Whether the route must read no further; if so, that is watched until it ends. */
	boolean isFull() {
		boolean full = this.used > 0 && this.used >= free();
		if (full && !this.checking) {
			this.checking = true;
			this.context.loop().schedule(this::check, Duration.ZERO);
		}
		return full;
	}

	private void check() {
		this.lock.run(() -> {
			// With a margin, since each message that ends makes room for one more.
			this.checking = this.used > 0 && this.used + this.used / 4 >= free();
			// Without a key that waits, the route only works through a backlog.
			if (this.checking && (this.waited || this.waits > 0)) {
				report();
			}
			else if (!this.closed) {
				endReport();
			}
			this.waited = this.waits > 0;
			if (this.checking) {
				this.context.loop().schedule(this::check, CHECK_INTERVAL);
			}
		});
		this.pump.run();
	}

	private void report() {
		this.context.ports()
			.degradations()
			.begin(Reason.HOLD_LIMIT, this.route,
					"route '" + this.route + "' holds back as many messages as it can keep track of, "
							+ "so all of its keys wait",
					"Remove the cause of the failures, or enlarge the heap. The console names a held key, "
							+ "and the mqtt endpoint lists them with their causes. " + Runbook.HELD_KEYS);
	}

	private void endReport() {
		this.context.ports().degradations().end(Reason.HOLD_LIMIT, this.route);
	}

	/** Gives everything back, and counts no more. */
	void close() {
		if (!this.closed) {
			charge(-this.used);
			this.closed = true;
			endReport();
		}
	}

}
