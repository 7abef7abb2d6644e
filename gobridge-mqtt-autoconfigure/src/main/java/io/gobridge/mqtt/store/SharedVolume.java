package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * A file system that replicas share, and that only their leader may use. While the volume
 * cannot be reached, its operations block, as on a disk that hangs. They fail only once
 * this replica's lease has ended. Safe for any thread. Internal.
 */
public interface SharedVolume {

	/** Returns the volume of a path, or {@code null} for a path on a disk. */
	static @Nullable SharedVolume of(Path path) {
		return (path.getFileSystem() instanceof SharedVolume volume) ? volume : null;
	}

	/** Whether the lease was renewed so recently that no other replica can have it. */
	boolean isLeased();

	/**
	 * Waits until the volume {@link #isLeased is leased}, and has stored all data that
	 * was written to its output streams more than a quarter of a second ago.
	 * @return {@code false} if the wait was cancelled
	 */
	boolean awaitRecent(BooleanSupplier cancelled);

	/** Like {@link #awaitRecent}, but waits for all data written so far. */
	boolean awaitStored(BooleanSupplier cancelled);

	/**
	 * Describes the failure because of which an operation is being retried. Returns
	 * {@code null} if no operation is being retried.
	 */
	@Nullable String obstacle();

	/** How many renewals of the leader's lease the database has confirmed. */
	long renewals();

	/**
	 * How many renewals the database has kept, if the lease has ended and the database
	 * has lost commits. Otherwise {@link Long#MAX_VALUE}.
	 */
	long survivingRenewals();

	/**
	 * Runs a callback that reports lost commits, once it is known that the session has
	 * not been erased. An erasure also deletes rows, and must not be reported as a loss.
	 */
	void unlessErased(Runnable report);

	/** Stores all buffered writes, unless the lease has ended. */
	void flush();

}
