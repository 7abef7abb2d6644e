package io.gobridge.mqtt.session;

import org.jspecify.annotations.Nullable;

/**
 * Supplies a session's user name and password. Asked before every connection attempt, so
 * that the next CONNECT has the newest credentials (MQTT 5, section 3.1.3).
 * <p>
 * A bean of this type replaces the properties {@code username} and {@code password}. It
 * belongs to the session named by its {@code @Qualifier} or its bean name
 * ({@code plantMqttCredentialsProvider}), else to the session {@code default}, or the
 * only one.
 * <p>
 * Called by a thread that the session keeps for this, one call at a time. It may block,
 * to fetch a token for example: the whole attempt has to finish within
 * {@code session.connect-timeout}, and is interrupted after that. An exception fails the
 * attempt, and the session tries again after the usual delay. The log shows the types of
 * exceptions and never their messages, which may quote a secret.
 */
@FunctionalInterface
public interface MqttCredentialsProvider {

	/** Neither user name nor password. */
	MqttCredentialsProvider NONE = of(null, null);

	/**
	 * The credentials for the next connection attempt.
	 * @return user name and password
	 * @throws Exception if there are none now
	 */
	MqttCredentials credentials() throws Exception;

	/**
	 * Whether {@link #credentials()} has to be called by a thread that may wait.
	 * @return {@code false} only if it returns at once
	 */
	default boolean mayBlock() {
		return true;
	}

	/**
	 * Credentials that never change.
	 * @param username the user name, or {@code null}
	 * @param password the password, or {@code null}
	 * @return the provider, {@link #NONE} if both are missing or empty
	 */
	static MqttCredentialsProvider of(@Nullable String username, @Nullable String password) {
		return FixedCredentials.of(username, password);
	}

	/**
	 * Whether this bean also applies to a session of a topology provider. That session's
	 * broker may be anybody's, and could read its credentials.
	 * @param session the name of the provided session
	 * @return {@code false} by default
	 */
	default boolean appliesToProvidedSession(String session) {
		return false;
	}

}
