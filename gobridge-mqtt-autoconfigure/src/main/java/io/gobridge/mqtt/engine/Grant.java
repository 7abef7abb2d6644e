package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** The right to run, from a {@link Turn}. Only that of a lease ever ends. Thread-safe. */
interface Grant {

	Grant PERMANENT = new Grant() {
	};

	/**
	 * Imports what has to be there before the stores open, or before the inbox opens
	 * again after an {@link #interrupted interruption}.
	 * @throws IOException if that was interrupted, and a later grant may succeed
	 */
	default void prepare() throws IOException {
	}

	/** Where the prepared inbox is, given its place in the store directory. */
	default Path inbox(Path local) {
		return local;
	}

	/** The routes are active, and the sessions are about to connect. */
	default void activated() {
	}

	default boolean isOver() {
		return false;
	}

	default CompletableFuture<Void> ended() {
		return new CompletableFuture<>();
	}

	/** Completes when it has ended, or the prepared inbox has lost commits. */
	default CompletableFuture<Void> interrupted() {
		return ended();
	}

	/** An attempt to open the inbox again has ended, with or without success. */
	default void recovered() {
	}

	/** Ends it at once, and so every wait for its inbox. */
	default void release() {
	}

}
