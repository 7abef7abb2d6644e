package io.gobridge.mqtt.router.inbox;

import java.time.Duration;

import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.ProblemKind;

/**
 * Counts the heap that one route needs to track its held messages, which wait on disk
 * behind a failed message of their order key (normally the topic). The routes of a
 * session share one budget. A route is at its hold limit when it uses as many bytes as
 * are still free in that budget. It then stops reading the inbox, and this class reports
 * the problem. Guarded by the lock of the {@link RouteFeed}.
 */
final class HoldAccount {

	/**
	 * The heap bytes needed to track one held message: an entry in its key's list, and an
	 * entry in the inbox's table of unfinished messages.
	 */
	static final int MESSAGE_BYTES = 48;

	/**
	 * The heap bytes needed to track one held key or one failed message, including the
	 * state that failure handling keeps for it.
	 */
	static final int OBJECT_BYTES = 640;

	/**
	 * Caps the session's budget, however large the heap. The inbox lists all held
	 * messages in its checkpoint file, and the cap keeps that list at about a megabyte
	 * for a route.
	 */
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

	/**
	 * Whether any key has been waiting to be resumed at some time since the last
	 * {@link #check}.
	 */
	private boolean waited;

	private boolean checking;

	private boolean closed;

	/**
	 * Opens an empty account.
	 * @param pump resumes reading the inbox. It is called periodically while the route is
	 * at its hold limit, since another route may free a part of the shared budget
	 */
	HoldAccount(RouterContext context, String route, MemoryBudget.Share pool, Mutex lock, Runnable pump) {
		this.context = context;
		this.route = route;
		this.pool = pool;
		this.lock = lock;
		this.pump = pump;
	}

	/** The bytes that are still free in the session's budget. */
	private long free() {
		return Math.min(MAX_POOL, this.pool.limit()) - this.pool.held();
	}

	/** Adds bytes to this route's usage. A negative number frees bytes. */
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

	/**
	 * Whether the route must stop reading the inbox. If so, a periodic check runs until
	 * there is room again.
	 */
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
			// Keep checking until the free bytes exceed the used bytes by 25%. Each
			// finished message makes room for one more message, so without this margin
			// the report would keep ending and beginning.
			this.checking = this.used > 0 && this.used + this.used / 4 >= free();
			// Report the limit only if a key has been waiting to be resumed. Otherwise
			// the route is only working through a backlog.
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
			.begin(ProblemKind.HOLD_LIMIT, this.route,
					"route '" + this.route + "' holds back as many messages as it can keep track of, "
							+ "so all of its keys wait",
					"Remove the cause of the failures, or enlarge the heap. The console names a held key, "
							+ "and the mqtt endpoint lists them with their causes.");
	}

	private void endReport() {
		this.context.ports().degradations().end(ProblemKind.HOLD_LIMIT, this.route);
	}

	/** Returns all bytes to the session's budget, and ignores further charges. */
	void close() {
		if (!this.closed) {
			charge(-this.used);
			this.closed = true;
			endReport();
		}
	}

}
