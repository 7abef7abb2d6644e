package io.gobridge.mqtt.application.inbox;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * A child process that prints each payload that it handles with its time of arrival, and
 * exhausts the heap on the payload {@code FATAL}.
 */
@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
class CrashingApplication {

	static final String FATAL = "fatal";

	@MqttRoute(id = "readings", topic = "readings/+")
	void store(String payload, MqttDelivery delivery) {
		List<byte[]> hoard = new ArrayList<>();
		while (FATAL.equals(payload)) {
			hoard.add(new byte[1 << 20]);
		}
		ChildApplication.tell(payload + " " + delivery.receivedAt().toEpochMilli());
	}

}
