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
	 * Whether this is the built-in JSON format. Only for that format is a payload also
	 * decoded with its trailing NUL bytes removed, or converted from another charset to
	 * UTF-8.
	 */
	boolean isJson();

	/**
	 * Whether the payload was refused for its size or depth, in which case no other way
	 * of decoding it may be tried.
	 */
	boolean exceedsLimit(Exception failure);

}
