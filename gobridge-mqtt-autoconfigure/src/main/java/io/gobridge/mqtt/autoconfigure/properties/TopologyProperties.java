package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;

import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.session.InvalidSettingException;

/**
 * Properties for polling the {@code MqttTopologyProvider} beans, which declare routes and
 * sessions at run time.
 */
public final class TopologyProperties {

	/**
	 * Time from one answer of the MqttTopologyProvider beans until they are asked again.
	 * A change that was made through another instance takes this long to arrive.
	 */
	private Duration refreshInterval = Duration.ofSeconds(5);

	/**
	 * Most sessions that the providers may declare. Further entries are refused.
	 */
	private int maxSessions = 200;

	public int getMaxSessions() {
		return this.maxSessions;
	}

	public void setMaxSessions(int maxSessions) {
		this.maxSessions = maxSessions;
	}

	public Duration getRefreshInterval() {
		return this.refreshInterval;
	}

	public void setRefreshInterval(Duration refreshInterval) {
		this.refreshInterval = refreshInterval;
	}

	public void validate() {
		try {
			InvalidSettingException.checkPositive("topology.refresh-interval", this.refreshInterval);
			if (this.maxSessions < 1) {
				throw new InvalidSettingException("topology.max-sessions", "is " + this.maxSessions,
						"Set it to 1 or more.");
			}
		}
		catch (InvalidSettingException ex) {
			throw new MqttConfigurationException(MqttSessionNames.DEFAULT, ex);
		}
	}

}
