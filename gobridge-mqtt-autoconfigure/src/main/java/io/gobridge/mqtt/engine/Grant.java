package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * A session's right to run in this process, obtained from a {@link GrantSource}. Only the
 * grant of a leading replica can end. It ends when the replica loses or releases its
 * lease. Thread-safe.
 */
public interface Grant {

	Grant PERMANENT = new Grant() {
	};

	/**
	 * Does the work that must precede the opening of the stores, such as imports. Also
	 * called before the inbox is reopened because the database has lost commits (see
	 * {@link #interrupted}).
	 * @throws IOException if the work was cut short, and may succeed under a later grant
	 */
	default void prepare() throws IOException {
	}

	/**
	 * Returns the path at which to open the inbox after {@link #prepare}.
	 * @param local the inbox's path in the local store directory
	 */
	default Path inbox(Path local) {
		return local;
	}

	/** Called when the routes are active, and the sessions are about to connect. */
	default void activated() {
	}

	/** The number of the lease while this replica has it, otherwise 0. */
	default long tenure() {
		return 0;
	}

	default boolean isOver() {
		return false;
	}

	default CompletableFuture<Void> ended() {
		return new CompletableFuture<>();
	}

	/** Completes when this grant has ended, or the inbox's database has lost commits. */
	default CompletableFuture<Void> interrupted() {
		return ended();
	}

	/** Called when an attempt to reopen the inbox has ended, with or without success. */
	default void recovered() {
	}

	/** Ends this grant at once, which also aborts any wait for the inbox's database. */
	default void release() {
	}

}
