package io.gobridge.mqtt.autoconfigure.properties;

import java.util.HashSet;
import java.util.Set;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

/**
 * Properties of the {@code mqtt} endpoint: who may see the content of messages, and how
 * much recent traffic is recorded.
 */
@ConfigurationProperties("management.endpoint.mqtt")
public final class MqttEndpointProperties {

	/**
	 * When to show payload, correlation data and user properties of the messages in a
	 * backlog, and the payloads of recent ones.
	 */
	private Show showValues = Show.NEVER;

	/**
	 * Roles used to determine whether a user is authorized to be shown values. When
	 * empty, all authenticated users are authorized.
	 */
	private final Set<String> roles = new HashSet<>();

	private final Recording recording = new Recording();

	public Show getShowValues() {
		return this.showValues;
	}

	public void setShowValues(Show showValues) {
		this.showValues = showValues;
	}

	public Set<String> getRoles() {
		return this.roles;
	}

	public Recording getRecording() {
		return this.recording;
	}

	/**
	 * Properties for recording the recent messages and the topics of each route.
	 */
	public static final class Recording {

		/**
		 * Whether to keep each route's recent messages and topics in memory while the
		 * endpoint is exposed.
		 */
		private boolean enabled = true;

		/**
		 * Maximum heap that the recording may use in each session. Three quarters are for
		 * topics.
		 */
		private DataSize maxSize = DataSize.ofMegabytes(16);

		public boolean isEnabled() {
			return this.enabled;
		}

		public void setEnabled(boolean enabled) {
			this.enabled = enabled;
		}

		public DataSize getMaxSize() {
			return this.maxSize;
		}

		public void setMaxSize(DataSize maxSize) {
			this.maxSize = maxSize;
		}

	}

}
