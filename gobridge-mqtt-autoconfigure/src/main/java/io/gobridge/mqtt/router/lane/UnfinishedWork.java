package io.gobridge.mqtt.router.lane;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * The work that the handler of one {@link Lane} has returned, by order key. Most work
 * ends before its key's next task arrives, so its end is not followed: finished work is
 * removed in bulk. The monitor guards the fields, and no other lock is taken under it.
 */
final class UnfinishedWork {

	private static final int FIRST_SWEEP = 1024;

	private final Map<String, CompletableFuture<?>> byKey = new HashMap<>(0);

	/** Spares a lane without futures the monitor. */
	private volatile boolean any;

	/** The size at which finished work is removed. */
	private int sweepAt = FIRST_SWEEP;

	synchronized void add(String key, CompletableFuture<?> work) {
		if (this.byKey.size() >= this.sweepAt) {
			forgetFinished();
		}
		CompletableFuture<?> before = this.byKey.put(key, work);
		if (before != null && before != work && !before.isDone()) {
			this.byKey.put(key, CompletableFuture.allOf(before, work));
		}
		if (!this.any) {
			this.any = true;
		}
	}

	synchronized void forgetFinished() {
		this.byKey.values().removeIf(CompletableFuture::isDone);
		this.sweepAt = Math.max(FIRST_SWEEP, 2 * this.byKey.size());
		this.any = !this.byKey.isEmpty();
	}

	boolean isEmpty() {
		return !this.any;
	}

	/** Returns the work that a key has to wait for, or {@code null} if there is none. */
	synchronized @Nullable CompletableFuture<?> of(String key) {
		CompletableFuture<?> work = this.byKey.get(key);
		return (work != null && !work.isDone()) ? work : null;
	}

}
