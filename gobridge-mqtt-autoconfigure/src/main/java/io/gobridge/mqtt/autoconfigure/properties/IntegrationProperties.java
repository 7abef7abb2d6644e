package io.gobridge.mqtt.autoconfigure.properties;

/**
 * The session as the client manager of Spring Integration.
 */
public final class IntegrationProperties {

	/**
	 * Whether flows behind Spring Integration's own adapters acknowledge messages
	 * themselves. By default the adapter does it when it has sent a message to its
	 * channel.
	 */
	private boolean manualAcks;

	public boolean isManualAcks() {
		return this.manualAcks;
	}

	public void setManualAcks(boolean manualAcks) {
		this.manualAcks = manualAcks;
	}

}
