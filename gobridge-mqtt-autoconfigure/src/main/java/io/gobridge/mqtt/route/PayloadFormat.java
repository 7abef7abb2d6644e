package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import org.jspecify.annotations.Nullable;

/**
 * A payload format that is read without a {@code MessageConverter}, and so without
 * building a message. Used if no converter accepts the payload. Thread-safe.
 */
public interface PayloadFormat {

	/**
	 * Whether this format reads payloads with a content type.
	 * @param contentType the content type property, or {@code null} if there is none
	 * @return whether it does
	 */
	boolean accepts(@Nullable String contentType);

	/**
	 * Creates the decoder for a type, once per handler. Slow initialization may wait
	 * until the first payload.
	 * @param type the type to read, without type variables
	 * @return reads payloads as this type
	 */
	Decoder decoder(Type type);

	/**
	 * Says what was wrong with a payload, without quoting it.
	 * @param failure the exception of a decoder
	 * @return a description that does not quote the payload
	 */
	String describe(Exception failure);

	/**
	 * Reads payloads as one type.
	 */
	@FunctionalInterface
	interface Decoder {

		/**
		 * Reads a payload.
		 * @param payload the payload; empty only if the handler cannot take {@code null}
		 * @return the value, {@code null} if the payload says so
		 * @throws Exception if the payload cannot be read
		 */
		@Nullable Object decode(byte[] payload) throws Exception;

	}

}
