package io.gobridge.mqtt.runtime;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * A reentrant lock that runs a critical section.
 */
@SuppressWarnings("serial")
public final class Mutex extends ReentrantLock {

	/** This many spins take about as long as parking a thread. */
	private static final int SPINS = 100;

	/**
	 * Takes the lock, spinning for a moment before it parks the thread. Use this for
	 * critical sections so short that parking would cost more than spinning.
	 */
	public void lockBriefly() {
		for (int i = 0; i < SPINS; i++) {
			if (!isLocked() && tryLock()) {
				return;
			}
			Thread.onSpinWait();
		}
		lock();
	}

	/** Runs an action while holding the lock. */
	public void run(Runnable action) {
		lock();
		try {
			action.run();
		}
		finally {
			unlock();
		}
	}

	/** Computes a value while holding the lock. */
	public <T extends @Nullable Object> T get(Supplier<T> value) {
		lock();
		try {
			return value.get();
		}
		finally {
			unlock();
		}
	}

}
