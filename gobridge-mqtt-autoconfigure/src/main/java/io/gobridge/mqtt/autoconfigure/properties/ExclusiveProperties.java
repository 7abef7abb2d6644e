package io.gobridge.mqtt.autoconfigure.properties;

/**
 * How an exclusive session tells the application that this instance leads it.
 */
public final class ExclusiveProperties {

	/**
	 * Role in Spring Integration's leadership events.
	 */
	private String role = "gobridge-mqtt";

	public String getRole() {
		return this.role;
	}

	public void setRole(String role) {
		this.role = role;
	}

}
