package io.gobridge.mqtt.session;

import java.time.Duration;

/** Internal. The defaults of {@link SessionSettings} that other code has to know. */
public final class SessionDefaults {

	/** The session expiry. It outlasts a long weekend. */
	public static final Duration EXPIRY = Duration.ofDays(7);

	private SessionDefaults() {
	}

}
