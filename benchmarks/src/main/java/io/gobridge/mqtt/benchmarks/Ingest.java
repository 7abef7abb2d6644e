package io.gobridge.mqtt.benchmarks;

import java.util.Locale;

/**
 * The two ways to store readings. Every application has a route for each, with its own
 * topics.
 */
enum Ingest {

	/** One insert and one commit per message. */
	ROW("sensors"),

	/** One JDBC batch and one commit per {@link #BATCH_SIZE} messages. */
	BATCH("bulk");

	static final int BATCH_SIZE = 100;

	static final int BATCH_TIMEOUT_MILLIS = 200;

	static final int SITES = 10;

	private final String prefix;

	Ingest(String prefix) {
		this.prefix = prefix;
	}

	/** The id of the route that stores readings this way. */
	String id() {
		return name().toLowerCase(Locale.ROOT);
	}

	String filter() {
		return this.prefix + "/+/temperature";
	}

	String topic(long reading) {
		return topic(site(reading));
	}

	String topic(String site) {
		return this.prefix + "/" + site + "/temperature";
	}

	static String site(long reading) {
		return "site-" + Math.floorMod(reading, SITES);
	}

	boolean matches(String topic) {
		return topic.startsWith(this.prefix);
	}

}
