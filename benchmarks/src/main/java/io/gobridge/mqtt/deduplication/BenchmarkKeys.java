package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;

import io.gobridge.mqtt.route.key.MessageKeys.Key;

/**
 * Computes the de-duplication keys that the engine stores for text values, so that a
 * benchmark can fill the table without sending messages. It is in this package because
 * the key format is package-private.
 */
public final class BenchmarkKeys {

	private final byte[] application;

	private final String route;

	private final SortedKeyFormat format;

	public BenchmarkKeys(String application, String route) {
		this.application = application.getBytes(StandardCharsets.UTF_8);
		this.route = route;
		this.format = new SortedKeyFormat(application);
	}

	public byte[] digest(String topic, String value) {
		return Key.digest(this.application, Key.digest(bytes(this.route), bytes(topic), bytes(value)));
	}

	public byte[] sorted(String topic, String value) {
		return this.format.key(digest(topic, value), (this.route + '\0' + topic).hashCode(),
				KeyNumbers.in(value + '/'));
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_16BE);
	}

}
