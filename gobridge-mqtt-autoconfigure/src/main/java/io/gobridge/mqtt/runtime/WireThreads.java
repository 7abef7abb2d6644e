package io.gobridge.mqtt.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Knows the threads that read and write the socket. They make room for what others wait
 * for, so they must wait for nothing but the socket.
 */
public final class WireThreads {

	private static final ThreadLocal<@Nullable Boolean> CURRENT = new ThreadLocal<>();

	private WireThreads() {
	}

	/**
	 * The calling thread reads or writes the socket from now on, until it ends.
	 */
	public static void enter() {
		CURRENT.set(Boolean.TRUE);
	}

	/**
	 * Whether the calling thread reads or writes a socket.
	 * @return whether it does
	 */
	public static boolean isCurrent() {
		return CURRENT.get() != null;
	}

}
