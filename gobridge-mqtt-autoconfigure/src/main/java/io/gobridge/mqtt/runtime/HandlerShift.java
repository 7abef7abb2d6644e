package io.gobridge.mqtt.runtime;

import java.util.ArrayDeque;
import java.util.Deque;

import org.jspecify.annotations.Nullable;

/**
 * The work of one thread around the calls of a handler. A thread that hangs in a call can
 * be relieved: another thread then does what this one would have done after the call, and
 * this one must do none of it if it ever returns.
 */
public final class HandlerShift {

	private static final ThreadLocal<@Nullable HandlerShift> CURRENT = new ThreadLocal<>();

	/**
	 * What a successor has to do, innermost first. It changes only between calls, and a
	 * thread is relieved only in one.
	 */
	private final Deque<Runnable> remainders;

	private volatile boolean relieved;

	/** The call that the thread is in; only for that thread. */
	@Nullable AbandonableCall call;

	private HandlerShift(Deque<Runnable> remainders) {
		this.remainders = remainders;
	}

	/**
	 * Does work that may call a handler.
	 * @param remainder runs on another thread if this one is relieved during the work,
	 * after the remainders of the work within it
	 */
	public static void run(Runnable work, Runnable remainder) {
		HandlerShift outer = CURRENT.get();
		HandlerShift shift = (outer != null) ? outer : begin(new ArrayDeque<>(4));
		shift.remainders.push(remainder);
		try {
			work.run();
		}
		finally {
			shift.remainders.pop();
			if (outer == null) {
				CURRENT.remove();
			}
		}
	}

	private static HandlerShift begin(Deque<Runnable> remainders) {
		HandlerShift shift = new HandlerShift(remainders);
		CURRENT.set(shift);
		return shift;
	}

	/** Whether another thread has taken over the work of the calling one. */
	public static boolean isRelieved() {
		HandlerShift shift = CURRENT.get();
		return shift != null && shift.relieved;
	}

	static @Nullable HandlerShift current() {
		return CURRENT.get();
	}

	/** Returns the work of the successor, which may be relieved in its turn. */
	Runnable relieve() {
		Deque<Runnable> left = new ArrayDeque<>(this.remainders);
		this.relieved = true;
		return () -> {
			try {
				begin(left).runRemainders();
			}
			finally {
				CURRENT.remove();
			}
		};
	}

	private void runRemainders() {
		if (!this.relieved && !this.remainders.isEmpty()) {
			try {
				this.remainders.pop().run();
			}
			finally {
				// The outermost one frees the lane, whatever has failed before it.
				runRemainders();
			}
		}
	}

}
