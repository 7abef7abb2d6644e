package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;

/**
 * A property has a value that does not work for a session. The message names the key, the
 * value unless it is secret, and what to do.
 */
public final class MqttConfigurationException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String key;

	private final String reason;

	private final String action;

	public MqttConfigurationException(String key, String reason, String action) {
		super(key + ": " + reason);
		this.key = key;
		this.reason = reason;
		this.action = action;
	}

	/**
	 * Reports why a setting of a session was rejected.
	 */
	public MqttConfigurationException(String session, InvalidSettingException setting) {
		this(SessionSettings.prefix(session) + setting.key(), setting.reason(), setting.remedy());
		initCause(setting);
	}

	/**
	 * The same for another key.
	 */
	public MqttConfigurationException at(String key) {
		if (key.equals(this.key)) {
			return this;
		}
		MqttConfigurationException moved = new MqttConfigurationException(key, this.reason, this.action);
		moved.initCause(getCause());
		return moved;
	}

	public String key() {
		return this.key;
	}

	public String reason() {
		return this.reason;
	}

	public String action() {
		return this.action;
	}

}
