package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.Locale;

/**
 * A group of {@link PlantDevices} with a table of readings. The test edits routes while
 * messages flow, and each constant says how its group's route is edited.
 */
enum Plant {

	/** Only a value that the route's handler lambda has captured changes. */
	CAPTURED,

	/**
	 * The route's {@code batchSize}, {@code transactionSize} and {@code concurrency}
	 * change.
	 */
	SETTINGS,

	/** The route's topic filters are added, widened, dropped and narrowed. */
	FILTERS,

	/** The route's settings change while one device's message waits for a retry. */
	RETRIED,

	/**
	 * The route's settings and filters change. It has no {@code deduplicateBy}, which
	 * would hide duplicates.
	 */
	PLAIN,

	/** Routes for this plant are added and removed. */
	GUEST,

	/**
	 * This plant has no route of its own. At times, the route of {@link #FILTERS} also
	 * subscribes to its topics.
	 */
	ANNEX;

	/** The plants that have a route throughout the test. */
	static final List<Plant> STAYING = List.of(CAPTURED, SETTINGS, FILTERS, RETRIED, PLAIN);

	/** Returns the topic for a device's number, or the topic filter for a wildcard. */
	String topic(Object level) {
		return "plants/" + this + "/" + level;
	}

	String table() {
		return "plant_" + this;
	}

	@Override
	public String toString() {
		return name().toLowerCase(Locale.ROOT);
	}

}
