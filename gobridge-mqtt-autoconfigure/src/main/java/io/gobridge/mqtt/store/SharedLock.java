package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Path;

import io.gobridge.mqtt.runtime.Mutex;
import org.jspecify.annotations.Nullable;

/**
 * The lock of an embedded store's directory, held as long as the open file or a
 * {@link DirectoryClaim} needs it. Thread-safe.
 */
final class SharedLock {

	private final Mutex mutex = new Mutex();

	private final Path directory;

	private @Nullable StoreLock held;

	private int users;

	SharedLock(Path directory) {
		this.directory = directory;
	}

	/**
	 * Tries to take the lock, without changing the lock file's content. Each success
	 * needs a {@link #release}.
	 */
	StoreLock.Attempt tryAcquire() throws IOException {
		this.mutex.lock();
		try {
			StoreLock.Attempt attempt = (this.held != null) ? new StoreLock.Attempt(this.held, LockHolder.UNKNOWN)
					: StoreLock.tryAcquire(this.directory);
			this.held = attempt.lock();
			if (this.held != null) {
				this.users++;
			}
			return attempt;
		}
		finally {
			this.mutex.unlock();
		}
	}

	void release() {
		this.mutex.run(() -> {
			if (--this.users == 0 && this.held != null) {
				this.held.release();
				this.held = null;
			}
		});
	}

}
