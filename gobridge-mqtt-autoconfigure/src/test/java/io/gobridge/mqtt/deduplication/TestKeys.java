package io.gobridge.mqtt.deduplication;

import java.util.List;

import io.gobridge.mqtt.route.key.MessageKeys.Key;

/** De-duplication keys for tests that need no route. */
public final class TestKeys {

	private TestKeys() {
	}

	/** A key that has no aliases, and no series or text to be sorted by. */
	public static Key of(byte[] value, byte[] payload) {
		return new Key(value, payload, 0, "", List.of(), 0);
	}

}
