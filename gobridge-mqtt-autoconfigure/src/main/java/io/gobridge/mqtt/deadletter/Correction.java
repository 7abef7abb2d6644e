package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * The payload with which a dead letter is redriven instead of its own.
 *
 * @param text whether it was given as text, and so is UTF-8 whatever the device sends
 */
record Correction(byte[] payload, boolean text) {

	private static final Pattern CHARSET = Pattern.compile("(?i)(;\\s*+charset\\s*+=)[^;]*+");

	/** The payload format indicator: that of the original only if it still holds. */
	boolean isUtf8(MqttDelivery original) {
		return this.text || (original.payloadIsUtf8() && Arrays.equals(this.payload,
				new String(this.payload, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8)));
	}

	/** Much UTF-8 is also valid GBK, and would be read as other characters. */
	@Nullable String contentType(MqttDelivery original) {
		String contentType = original.contentType();
		return (this.text && contentType != null) ? CHARSET.matcher(contentType).replaceAll("$1UTF-8") : contentType;
	}

}
