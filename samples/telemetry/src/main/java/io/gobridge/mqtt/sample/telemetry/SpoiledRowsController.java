package io.gobridge.mqtt.sample.telemetry;

import java.time.Instant;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Spoils rows as a bug would, and deletes them so that a replay can store them again.
 */
@RestController
class SpoiledRowsController {

	private final ReadingRepository readings;

	SpoiledRowsController(ReadingRepository readings) {
		this.readings = readings;
	}

	@PutMapping("/spoiled-rows")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void spoil(@RequestParam Instant from) {
		this.readings.divideByThousand(from);
	}

	@DeleteMapping("/spoiled-rows")
	@ResponseStatus(HttpStatus.NO_CONTENT)
	void delete(@RequestParam Instant from) {
		this.readings.delete(from);
	}

}
