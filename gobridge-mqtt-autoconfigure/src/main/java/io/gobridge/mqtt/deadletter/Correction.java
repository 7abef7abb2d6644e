package io.gobridge.mqtt.deadletter;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

import org.springframework.util.MimeTypeUtils;

/**
 * The payload with which a dead letter is redriven instead of its own. Its content type
 * stays, since that may choose the handler method.
 *
 * @param utf8 its payload format indicator
 */
record Correction(byte[] payload, boolean utf8) {

	/** Keeps the indicator of the original only if it still holds. */
	static Correction ofBytes(byte[] payload, MqttDelivery original) {
		return new Correction(payload, original.payloadIsUtf8() && Arrays.equals(payload,
				new String(payload, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8)));
	}

	/**
	 * Encodes text so that the handler reads the same characters. Much UTF-8 is also
	 * valid GBK, so it is marked as UTF-8, unless the original names such a charset.
	 * @throws IllegalArgumentException if that charset lacks one of the characters
	 */
	static Correction ofText(String text, MqttDelivery original) {
		Charset charset = multiByteCharset(original.contentType());
		if (charset == null || charset.equals(StandardCharsets.UTF_8)) {
			return new Correction(text.getBytes(StandardCharsets.UTF_8), true);
		}
		if (!charset.newEncoder().canEncode(text)) {
			throw new IllegalArgumentException("Field 'payload' has a character that " + charset
					+ ", the charset of the dead letter, lacks. Replace it");
		}
		return new Correction(text.getBytes(charset), false);
	}

	/** A single-byte charset yields to valid UTF-8 when a payload is read. */
	private static @Nullable Charset multiByteCharset(@Nullable String contentType) {
		try {
			Charset charset = (contentType != null) ? MimeTypeUtils.parseMimeType(contentType).getCharset() : null;
			return (charset != null && charset.canEncode() && charset.newEncoder().maxBytesPerChar() > 1) ? charset
					: null;
		}
		catch (IllegalArgumentException ex) {
			// A publisher may send any text as its content type.
			return null;
		}
	}

}
