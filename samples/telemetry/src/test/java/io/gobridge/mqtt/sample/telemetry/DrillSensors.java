package io.gobridge.mqtt.sample.telemetry;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

/**
 * A handler that wraps its exception in another, for {@link DrillApplication} with
 * {@code drill.sensors=true}.
 */
class DrillSensors {

	private final Set<String> calibrated = ConcurrentHashMap.newKeySet();

	private volatile int failingLine;

	@MqttRoute(id = "temperatures", topic = "sensors/{site}/temperature")
	void onTemperature(@TopicVariable String site, String reading) {
		try {
			check(site, reading);
		}
		catch (IllegalArgumentException ex) {
			this.failingLine = ex.getStackTrace()[0].getLineNumber();
			throw new IllegalStateException("Cannot store a temperature", ex);
		}
	}

	private void check(String site, String reading) {
		if (reading.startsWith("raw") && !this.calibrated.contains(site)) {
			throw new IllegalArgumentException("No calibration for " + reading);
		}
	}

	void calibrate(String site) {
		this.calibrated.add(site);
	}

	/** The line that threw the last root cause. */
	int failingLine() {
		return this.failingLine;
	}

}
