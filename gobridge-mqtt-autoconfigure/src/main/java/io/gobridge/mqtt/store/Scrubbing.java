package io.gobridge.mqtt.store;

import java.time.Duration;

/**
 * Internal. When the stores are <em>scrubbed</em>: rewritten in the background, without
 * the bytes of deleted dead letters and of discarded or expired messages. Those bytes
 * must be gone within an hour.
 */
public final class Scrubbing {

	/**
	 * The wait for a process's first round. It is short, since restarts may be frequent.
	 */
	public static final Duration FIRST_DELAY = Duration.ofMinutes(1);

	/** The wait for each further round, so that many deletions share one rewrite. */
	public static final Duration INTERVAL = Duration.ofMinutes(15);

	/** The longest time that a retention leaves an expired message in a kept segment. */
	public static final Duration LONGEST_GRACE = Duration.ofMinutes(30);

	private Scrubbing() {
	}

}
