package io.gobridge.mqtt.sample.telemetry;

import java.util.List;

import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * The readings for the page, and for whoever asks.
 */
@RestController
class ReadingsController {

	private final LastKnown<List<SiteReading>> readings;

	private final MqttOperations template;

	ReadingsController(EmbeddedDatabase database, ReadingRepository readings, MqttOperations template) {
		this.readings = new LastKnown<>(database, readings::newestFirst);
		this.template = template;
	}

	@GetMapping("/readings")
	List<SiteReading> readings() {
		return this.readings.get();
	}

	/**
	 * Publishes what is no reading, to see what becomes of it: a dead letter.
	 */
	@PostMapping("/readings/unreadable")
	@ResponseStatus(HttpStatus.ACCEPTED)
	void publishUnreadable() {
		this.template.publish("sensors/greenhouse/temperature", "warm", PublishOptions.builder().qos(1).build());
	}

}
