package io.gobridge.mqtt.benchmarks;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The kinds of de-duplication key that messages carry. The messages are numbered, and
 * come from 1,000 devices in turn.
 */
enum KeyedTraffic {

	/** Each device counts upwards. */
	COUNTING,

	/** Each message has a random UUID. */
	RANDOM;

	static final int DEVICES = 1000;

	String id() {
		return name().toLowerCase(Locale.ROOT);
	}

	String topic(long message) {
		return Ingest.BATCH.topic("site-" + message % DEVICES);
	}

	String value(long message) {
		if (this == COUNTING) {
			return Long.toString(message / DEVICES);
		}
		SplittableRandom random = new SplittableRandom(message);
		long version4 = (random.nextLong() & ~0xF000L) | 0x4000;
		return new UUID(version4, random.nextLong()).toString();
	}

}
