package io.gobridge.mqtt.route.payload;

import org.jspecify.annotations.Nullable;

/**
 * Port for the {@code PayloadFormat} of a route, bound to one type. Thread-safe.
 */
public interface PayloadDecoder {

	/** Whether it reads payloads with this content type, or without one. */
	boolean accepts(@Nullable String contentType);

	/** Reads a payload. JSON gets no empty one. */
	@Nullable Object decode(byte[] payload) throws Exception;

	/** Says what was wrong with a payload, without quoting it. */
	String describe(Exception failure);

	/** Whether that description is known to hold nothing of the payload. */
	boolean isValueFree(Exception failure);

	/** Whether it is the built-in JSON format, which also gets cleaned payloads. */
	boolean isJson();

	/** Whether the size or depth was refused, so that no other reading may be tried. */
	boolean exceedsLimit(Exception failure);

}
