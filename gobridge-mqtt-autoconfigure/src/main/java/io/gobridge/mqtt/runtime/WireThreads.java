package io.gobridge.mqtt.runtime;

import java.util.concurrent.ThreadFactory;

import org.jspecify.annotations.Nullable;

/**
 * Knows the threads that keep connections going: readers, writers, the timer and the
 * threads of the session loops. They make room for what others wait for, so they must
 * wait for nothing but a socket of their own.
 */
public final class WireThreads {

	private static final ThreadLocal<@Nullable Boolean> CURRENT = new ThreadLocal<>();

	private WireThreads() {
	}

	/** Marks the calling thread, until it ends. */
	public static void enter() {
		CURRENT.set(Boolean.TRUE);
	}

	/** Returns whether the calling thread is marked. */
	public static boolean isCurrent() {
		return CURRENT.get() != null;
	}

	/** Creates marked threads that inherit nothing, since they serve all sessions. */
	static ThreadFactory shared(String name) {
		return (work) -> Threads.detached(name, WireThreads.class.getClassLoader(), () -> {
			enter();
			work.run();
		});
	}

}
