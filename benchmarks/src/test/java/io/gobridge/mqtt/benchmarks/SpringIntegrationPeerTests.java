package io.gobridge.mqtt.benchmarks;

import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.Test;

import org.springframework.integration.mqtt.event.MqttConnectionFailedEvent;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SpringIntegrationPeer}.
 */
@SuppressWarnings("removal")
class SpringIntegrationPeerTests {

	@Test
	void aLostConnectionIsATakeoverButATimeoutIsNot() {
		assertThat(isTakeover(MqttClientException.REASON_CODE_CONNECTION_LOST)).isTrue();
		assertThat(isTakeover(MqttClientException.REASON_CODE_CLIENT_TIMEOUT)).isFalse();
	}

	private boolean isTakeover(int reasonCode) {
		return SpringIntegrationPeer.isTakeover(new MqttConnectionFailedEvent(this, new MqttException(reasonCode)));
	}

}
