package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

/**
 * A file system that replicas share, and that only their leader may use. While it cannot
 * be reached its operations wait, as on a disk that hangs. They fail only when the tenure
 * is over. Safe for any thread. Internal.
 */
public interface SharedVolume {

	/** Returns the volume of a path, or {@code null} for a path on a disk. */
	static @Nullable SharedVolume of(Path path) {
		return (path.getFileSystem() instanceof SharedVolume volume) ? volume : null;
	}

	/** Whether the lease was renewed so recently that no other replica can have it. */
	boolean isLeased();

	/**
	 * Waits until the volume {@link #isLeased is leased}, and what was written to streams
	 * is stored, apart from the last quarter of a second.
	 * @return {@code false} if the wait was cancelled
	 */
	boolean awaitRecent(BooleanSupplier cancelled);

	/** Like {@link #awaitRecent}, for all that was written so far. */
	boolean awaitStored(BooleanSupplier cancelled);

	/** Why an operation is being repeated, or {@code null}. */
	@Nullable String obstacle();

	/** How many renewals of its lease the database has confirmed. */
	long renewals();

	/**
	 * How many of them it has kept, if the tenure has ended and commits were found to be
	 * lost. Otherwise {@link Long#MAX_VALUE}.
	 */
	long survivingRenewals();

	/** Stores what is not stored yet, unless the tenure is over. */
	void flush();

}
