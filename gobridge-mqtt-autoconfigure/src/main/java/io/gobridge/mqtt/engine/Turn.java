package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Grants the right to run: always, by the lock of a directory, or by a lease. It never
 * calls the engine. Unless a method says otherwise, the {@link Takeover} calls it under
 * its lock.
 */
interface Turn {

	Turn ALWAYS = () -> Grant.PERMANENT;

	/** Returns {@code null} while it is not the turn of this process. Does not wait. */
	@Nullable Grant take();

	/** A session has begun to stand by. */
	default void standBy(String session) {
	}

	/** Waits until the next {@link #take} may succeed. One thread, without the lock. */
	default void await() {
	}

	/** Waits, without the lock, to know whether another process has the turn. */
	default boolean isTakenByAnother() {
		return true;
	}

	/** A session stops, and no other stands by. Frees a grant that was not taken. */
	default void withdraw() {
	}

	/** A takeover has failed, and is undone. Leaves the turn to another process. */
	default void giveUp(Throwable failure) {
	}

	/** Why the sessions cannot use their inboxes yet, or {@code null}. Any thread. */
	default @Nullable StoreException refusal() {
		return null;
	}

}
