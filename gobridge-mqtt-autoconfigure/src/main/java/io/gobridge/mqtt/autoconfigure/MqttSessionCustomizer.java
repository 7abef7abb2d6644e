package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.session.SessionSettings;

/**
 * Changes the settings of the sessions before they are checked. Beans of this type are
 * called in their order, once for every configured session, while the application starts
 * and before anything is connected; an exception fails the start. They see the values
 * from the properties, and have the last word.
 */
@FunctionalInterface
public interface MqttSessionCustomizer {

	/**
	 * Changes the settings of one session.
	 * @param session the name of the session
	 * @param settings the settings as configured
	 */
	void customize(String session, SessionSettings.Builder settings);

	/**
	 * Whether this bean also applies to a session of a topology provider. That session's
	 * broker may be anybody's, and could read what it sets.
	 * @param session the name of the provided session
	 * @return {@code false} by default
	 */
	default boolean appliesToProvidedSession(String session) {
		return false;
	}

}
