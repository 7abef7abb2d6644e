package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.RouteWarnings;
import org.jspecify.annotations.Nullable;

/**
 * Internal. A format of Jackson. Unlike other formats, JSON also gets payloads that are
 * mislabelled, padded or in another charset, as clean UTF-8.
 */
public interface BuiltInPayloadFormat extends PayloadFormat {

	/**
	 * Creates a decoder that announces what it guesses.
	 * @param type the type to read, without type variables
	 * @param warnings those of the route
	 * @return reads payloads as this type
	 */
	Decoder decoder(Type type, RouteWarnings warnings);

	/**
	 * Whether a payload was refused for its size or depth, so that no other reading may
	 * accept it.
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
	 * The format for payloads that this one leaves alone because they are CBOR.
	 * @return the format, or {@code null} without Jackson's module for it
	 */
	default @Nullable BuiltInPayloadFormat cbor() {
		return null;
	}

}
