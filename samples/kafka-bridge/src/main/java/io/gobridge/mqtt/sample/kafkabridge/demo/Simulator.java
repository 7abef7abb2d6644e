package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;

import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Publishes a reading of each device every second, at QoS 1.
 */
@Component
@Profile("demo")
class Simulator {

	private static final List<String> DEVICES = List.of("barn", "cellar", "dock", "forge", "greenhouse", "harbour",
			"kitchen", "lobby", "orchard", "shed", "stable", "summit");

	private static final PublishOptions OPTIONS = PublishOptions.builder().qos(1).build();

	private final MqttOperations mqtt;

	/** Starts at the time, so that no number of an earlier run is used again. */
	private long number = System.currentTimeMillis();

	Simulator(MqttOperations mqtt) {
		this.mqtt = mqtt;
	}

	@Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
	void publish() {
		this.number++;
		for (int device = 0; device < DEVICES.size(); device++) {
			double celsius = Math.round(10 * (20 - device + 3 * Math.sin(this.number / 10.0 + device))) / 10.0;
			this.mqtt.publish("sensors/" + DEVICES.get(device), Map.of("number", this.number, "celsius", celsius),
					OPTIONS);
		}
	}

}
