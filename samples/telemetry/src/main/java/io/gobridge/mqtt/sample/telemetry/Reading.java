package io.gobridge.mqtt.sample.telemetry;

import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a message: {@code {"id": "a1", "celsius": 21.5}}. JSON without the
 * temperature, or with one that is no finite number, does not become a reading.
 *
 * @param id the same in every copy of a reading
 * @param celsius the temperature
 */
record Reading(String id, double celsius) {

	Reading {
		if (!Double.isFinite(celsius)) {
			throw new IllegalArgumentException("A temperature is a finite number");
		}
	}

	/**
	 * A reading without an id, such as one typed in a shell, gets a new one. Its copies
	 * are then not recognized.
	 */
	@JsonCreator
	static Reading of(@Nullable String id, @JsonProperty(required = true) double celsius) {
		return new Reading((id != null) ? id : UUID.randomUUID().toString(), celsius);
	}

}
