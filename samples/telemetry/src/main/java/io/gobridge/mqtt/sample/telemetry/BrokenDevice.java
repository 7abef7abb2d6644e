package io.gobridge.mqtt.sample.telemetry;

import java.util.UUID;
import java.util.concurrent.TimeUnit;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;

import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * Simulates a faulty device at a fourth site, switched on by a button on the sample's
 * page. Its sensor reports -999 degrees, which the table refuses, and like many cheap
 * devices it publishes at QoS 0.
 */
@RestController
@EnableScheduling
class BrokenDevice {

	private static final PublishOptions OPTIONS = PublishOptions.builder().qos(0).build();

	private final MqttOperations template;

	private volatile boolean on;

	BrokenDevice(MqttOperations template) {
		this.template = template;
	}

	@Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
	void publish() {
		if (this.on) {
			this.template.publish("sensors/quarry/temperature", new Reading(UUID.randomUUID().toString(), -999),
					OPTIONS);
		}
	}

	@GetMapping("/broken-device")
	Status status() {
		return new Status(this.on);
	}

	@PutMapping("/broken-device")
	Status change(@RequestBody Status status) {
		this.on = status.on();
		return status;
	}

	record Status(@JsonProperty(required = true) boolean on) {
	}

}
