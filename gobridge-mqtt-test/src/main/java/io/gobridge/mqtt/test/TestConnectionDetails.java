package io.gobridge.mqtt.test;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;

/**
 * Connects all sessions of the application to the test's broker, without credentials or
 * TLS.
 */
final class TestConnectionDetails implements MqttConnectionDetails.ForAllSessions {

	private final String url;

	TestConnectionDetails(String url) {
		this.url = url;
	}

	@Override
	public boolean isStandIn() {
		return true;
	}

	@Override
	public List<String> getAddresses() {
		return List.of(this.url);
	}

}
