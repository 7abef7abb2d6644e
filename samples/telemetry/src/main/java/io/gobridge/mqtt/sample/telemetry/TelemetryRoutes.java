package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.stereotype.Component;

/**
 * Stores what the sites publish. The method runs in a transaction with the reading's key,
 * so a second copy never gets here; nor does a message that is no reading. While the
 * database is down, messages wait in the inbox.
 */
@Component
class TelemetryRoutes {

	private final ReadingRepository readings;

	private final Duration handlingTime;

	TelemetryRoutes(ReadingRepository readings, SampleProperties properties) {
		this.readings = readings;
		this.handlingTime = properties.handlingTime();
	}

	@MqttRoute(id = "telemetry", topic = "sensors/{site}/temperature", deduplicateBy = "payload.id")
	void onReading(@TopicVariable String site, Reading reading, MqttDelivery delivery) throws InterruptedException {
		Thread.sleep(this.handlingTime.toMillis());
		this.readings.insert(site, reading, delivery.receivedAt());
	}

}
