package io.gobridge.mqtt.autoconfigure.properties;

import java.util.HashSet;
import java.util.Set;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Who sees what the messages in a backlog say.
 */
@ConfigurationProperties("management.endpoint.mqtt")
public final class MqttEndpointProperties {

	/**
	 * When to show payload, correlation data and user properties of the messages in a
	 * backlog.
	 */
	private Show showValues = Show.NEVER;

	/**
	 * Roles used to determine whether a user is authorized to be shown values. When
	 * empty, all authenticated users are authorized.
	 */
	private final Set<String> roles = new HashSet<>();

	public Show getShowValues() {
		return this.showValues;
	}

	public void setShowValues(Show showValues) {
		this.showValues = showValues;
	}

	public Set<String> getRoles() {
		return this.roles;
	}

}
