package io.gobridge.mqtt.ledger;

import org.jspecify.annotations.Nullable;

/**
 * Where a filter came from. Decides how long it may be missing before it counts as
 * removed.
 */
public enum FilterOrigin {

	/** An annotation or a property: present as soon as the application starts. */
	DECLARED(1),

	/** Registered at run time: it may be registered again, a while after the start. */
	REGISTERED(2),

	/**
	 * Replies to requests of one process: useless to any other, so it is removed at once,
	 * and its remaining messages do not become dead letters.
	 */
	REPLY(3);

	private final int code;

	FilterOrigin(int code) {
		this.code = code;
	}

	/**
	 * The number that stores use for an origin, or for none.
	 */
	static int codeOf(@Nullable FilterOrigin origin) {
		return (origin != null) ? origin.code : 0;
	}

	static @Nullable FilterOrigin of(int code) {
		for (FilterOrigin origin : values()) {
			if (origin.code == code) {
				return origin;
			}
		}
		return null;
	}

}
