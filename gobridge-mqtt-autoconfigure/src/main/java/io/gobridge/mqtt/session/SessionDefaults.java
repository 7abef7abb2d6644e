package io.gobridge.mqtt.session;

import java.time.Duration;

/** Internal. The defaults of {@link SessionSettings} that other code has to know. */
public final class SessionDefaults {

	/** The session expiry. It outlasts a long weekend. */
	public static final Duration EXPIRY = Duration.ofDays(7);

	/**
	 * The payload limit in bytes: 16 MiB, or a thirty-second of a smaller heap. Brokers
	 * allow 1 MiB or more by default, and a larger payload would be cut for good.
	 */
	public static final int MAX_PAYLOAD_SIZE = 1024
			* (int) Math.min(16 * 1024, Runtime.getRuntime().maxMemory() / 32 / 1024);

	private SessionDefaults() {
	}

}
