package io.gobridge.mqtt.deadletter;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

import org.springframework.util.MimeTypeUtils;

/**
 * An edited payload with which a dead letter is redriven. The original content type is
 * kept, since it may determine which handler method is called.
 *
 * @param utf8 the Payload Format Indicator of the edited payload
 */
record Correction(byte[] payload, boolean utf8) {

	/** Keeps the original's UTF-8 indicator only if the new payload is valid UTF-8. */
	static Correction ofBytes(byte[] payload, MqttDelivery original) {
		return new Correction(payload, original.payloadIsUtf8() && Arrays.equals(payload,
				new String(payload, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8)));
	}

	/**
	 * Encodes text so that the handler reads the same characters. If the original's
	 * content type names a multi-byte charset other than UTF-8, such as GBK, that charset
	 * is used. Otherwise the text is encoded in UTF-8, and the Payload Format Indicator
	 * is set. Without the indicator, the payload could be read as GBK, since many UTF-8
	 * sequences are also valid GBK.
	 * @throws IllegalArgumentException if the original's charset lacks one of the
	 * characters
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

	/**
	 * Returns the charset of a content type if it is multi-byte, and otherwise
	 * {@code null}. A single-byte charset does not matter, because payload conversion
	 * ignores such a charset if the payload is valid UTF-8.
	 */
	private static @Nullable Charset multiByteCharset(@Nullable String contentType) {
		try {
			Charset charset = (contentType != null) ? MimeTypeUtils.parseMimeType(contentType).getCharset() : null;
			return (charset != null && charset.canEncode() && charset.newEncoder().maxBytesPerChar() > 1) ? charset
					: null;
		}
		catch (IllegalArgumentException ex) {
			// A publisher may send any text as the content type. Invalid text names no
			// charset.
			return null;
		}
	}

}
