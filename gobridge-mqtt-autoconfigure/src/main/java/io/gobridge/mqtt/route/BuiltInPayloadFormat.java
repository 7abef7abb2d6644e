package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.RouteWarnings;
import org.jspecify.annotations.Nullable;

/**
 * Internal. A payload format that is implemented with Jackson. Unlike other formats, the
 * JSON format is also tried on payloads that have an imprecise content type, trailing NUL
 * bytes or another charset. These payloads are first converted to plain UTF-8.
 */
public interface BuiltInPayloadFormat extends PayloadFormat {

	/**
	 * Creates a decoder that warns when it has to guess what a value means.
	 * @param type the type to read, without type variables
	 * @param warnings receives the route's warnings
	 * @return a decoder that reads payloads as this type
	 */
	Decoder decoder(Type type, RouteWarnings warnings);

	/**
	 * Whether a payload was refused for its size or depth, in which case no other way of
	 * decoding it may be tried.
	 * @param failure the exception of a decoder
	 * @return whether a limit was exceeded
	 */
	boolean exceedsLimit(Exception failure);

	/**
	 * Whether the description of a failure holds nothing of the payload, not even the
	 * name of an unknown property.
	 * @param failure the exception of a decoder
	 * @return whether the description may be shown to those who may not see payloads
	 */
	boolean isValueFree(Exception failure);

	/**
	 * Returns the format for CBOR payloads, which this format does not read.
	 * @return the format, or {@code null} without Jackson's CBOR module
	 */
	default @Nullable BuiltInPayloadFormat cbor() {
		return null;
	}

}
