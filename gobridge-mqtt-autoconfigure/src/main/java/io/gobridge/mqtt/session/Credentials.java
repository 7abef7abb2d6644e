package io.gobridge.mqtt.session;

import org.jspecify.annotations.Nullable;

/**
 * Supplies a session's user name and password before every connection attempt.
 *
 * @deprecated use {@link MqttCredentialsProvider}
 */
@Deprecated
@FunctionalInterface
public interface Credentials {

	/** Neither user name nor password. */
	Credentials NONE = of(null, null);

	/**
	 * Returns the credentials at this moment.
	 * @return user name and password
	 */
	Login current();

	/**
	 * Credentials that never change.
	 * @param username the user name, or {@code null}
	 * @param password the password, or {@code null}
	 * @return the credentials
	 */
	static Credentials of(@Nullable String username, @Nullable String password) {
		return FixedCredentials.of(username, password);
	}

	/**
	 * User name and password; each may be missing (MQTT 5, sections 3.1.2.8 and 3.1.2.9).
	 *
	 * @param username the user name, or {@code null} to send none
	 * @param password the password, or {@code null} to send none
	 */
	record Login(@Nullable String username, @Nullable String password) {

		/**
		 * Hides the user name and password, to keep them out of logs.
		 */
		@Override
		public String toString() {
			return "Login[***]";
		}

	}

}
