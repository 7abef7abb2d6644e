package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.runtime.ElasticPool;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this process may run a session. Depending on the implementation, that is
 * always, or while the process has the lock of the store directory, or while it has the
 * replicas' lease. An implementation never calls the engine. Unless a method says
 * otherwise, the {@link Takeover} calls the method while holding its own mutex.
 */
public interface GrantSource {

	/**
	 * The threads that run takeovers. Their number is not limited, since a takeover may
	 * hang on its store. Idle threads end soon, to make room for the threads that the
	 * sessions start when they connect.
	 */
	Executor THREADS = new ElasticPool(Duration.ofMillis(100)).executor("gobridge-mqtt-takeover-",
			GrantSource.class.getClassLoader());

	GrantSource ALWAYS = () -> Grant.PERMANENT;

	/**
	 * Returns the right to run, or {@code null} while this process lacks the lock or
	 * lease. Does not wait.
	 */
	@Nullable Grant take();

	/** Called when a session begins to wait for the lock or lease. */
	default void standBy(String session) {
	}

	/**
	 * Returns a future that completes when the next {@link #take} may succeed. Does not
	 * block, and is not called again until that future has completed.
	 * @param withdrawn completes when the caller no longer waits for a grant
	 */
	default CompletableFuture<?> nextChance(CompletableFuture<?> withdrawn) {
		return withdrawn;
	}

	/**
	 * Whether another process has the lock or lease. May block to find out, and is called
	 * without the takeover's mutex.
	 */
	default boolean isTakenByAnother() {
		return true;
	}

	/**
	 * Called when a session stops and no other session is waiting. Releases a grant that
	 * was obtained but not yet used.
	 */
	default void withdraw() {
	}

	/**
	 * Called after a takeover has failed and was undone. Leaves the lock or lease to
	 * another process.
	 */
	default void giveUp(Throwable failure) {
	}

	/**
	 * Why the sessions cannot use their inboxes yet, or {@code null} if they are not
	 * waiting for the lock or lease. May be called from any thread.
	 */
	default @Nullable StoreException refusal() {
		return null;
	}

	/**
	 * Whether the {@link #refusal} also keeps the sessions from their other stores. May
	 * be called from any thread.
	 */
	default boolean blocksStores() {
		return refusal() != null;
	}

}
