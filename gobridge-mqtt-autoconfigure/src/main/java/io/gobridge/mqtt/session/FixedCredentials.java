package io.gobridge.mqtt.session;

import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Credentials that never change.
 */
record FixedCredentials(MqttCredentials credentials) implements MqttCredentialsProvider {

	private static final FixedCredentials NONE = new FixedCredentials(MqttCredentials.NONE);

	static FixedCredentials of(@Nullable String username, @Nullable String password) {
		// Placeholders such as ${MQTT_USER:} leave both empty, which some brokers refuse.
		if (!StringUtils.hasLength(username) && !StringUtils.hasLength(password)) {
			return NONE;
		}
		return new FixedCredentials(new MqttCredentials(username, password));
	}

	@Override
	public boolean mayBlock() {
		return false;
	}

}
