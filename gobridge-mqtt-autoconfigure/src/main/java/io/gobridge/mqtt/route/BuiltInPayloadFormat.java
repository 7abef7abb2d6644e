package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.Reinterpreted;
import org.jspecify.annotations.Nullable;

/**
 * Internal. A payload format that is implemented with Jackson. Unlike other formats, the
 * JSON format is also tried on payloads that have an imprecise content type, trailing NUL
 * bytes or another charset. These payloads are first converted to plain UTF-8.
 */
public interface BuiltInPayloadFormat extends PayloadFormat {

	/**
	 * Creates a decoder whose values may be {@link Reinterpreted}.
	 * @param type the type to read, without type variables
	 * @param owner names the route in log messages
	 * @return a decoder that reads payloads as this type
	 */
	Decoder decoder(Type type, String owner);

	/**
	 * Looks for a part of a type that Jackson would misread, whatever the payload.
	 * @param type the type to read, without type variables
	 * @return the cause and its remedy, or {@code null} if there is none
	 */
	@Nullable String explainUnreadable(Type type);

	/**
	 * Whether a payload is well-formed, but as a whole of another kind than its type
	 * needs.
	 * @param failure the exception of a decoder
	 * @return whether a converter from text may read the payload instead
	 */
	boolean hasOtherShape(@Nullable Exception failure);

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
