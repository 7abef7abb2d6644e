package io.gobridge.mqtt.route.payload;

import org.jspecify.annotations.Nullable;

/**
 * Decodes payloads to one type, with the {@code PayloadFormat} of a route. Thread-safe.
 */
public interface PayloadDecoder {

	/**
	 * Whether this decoder reads payloads with the given content type, which is
	 * {@code null} for a message without one.
	 */
	boolean accepts(@Nullable String contentType);

	/** Decodes a payload. The JSON decoder is never given an empty payload. */
	@Nullable Object decode(byte[] payload) throws Exception;

	/** Says what was wrong with a payload, without quoting it. */
	String describe(Exception failure);

	/**
	 * Whether the text of {@link #describe} is known to contain no data of the payload.
	 */
	boolean isValueFree(Exception failure);

	/**
	 * Whether this is the built-in JSON format, which gets its payloads as UTF-8 without
	 * trailing NUL bytes.
	 */
	boolean isJson();

	/**
	 * Whether a failure is about the payload as a whole, which is well-formed but of
	 * another kind than the type needs, such as an object for a number.
	 */
	boolean hasOtherShape(@Nullable Exception failure);

}
