package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.Locale;

/**
 * A group of {@link PlantDevices} with a table of readings, named for what the edits do
 * to its route.
 */
enum Plant {

	/** Only the value that the handler has captured changes. */
	CAPTURED,

	/** Batches, {@code transactionSize} and {@code concurrency} change. */
	SETTINGS,

	/** Filters are added, widened, dropped and narrowed. */
	FILTERS,

	/** Settings change while one device waits for a retry. */
	RETRIED,

	/** Settings and filters change, and no {@code deduplicateBy} hides a copy. */
	PLAIN,

	/** Its routes are added and removed. */
	GUEST,

	/** It has no route of its own. That of {@link #FILTERS} has its filter at times. */
	ANNEX;

	/** Those that have a route all the time. */
	static final List<Plant> STAYING = List.of(CAPTURED, SETTINGS, FILTERS, RETRIED, PLAIN);

	/** Takes a device or a wildcard. */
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
