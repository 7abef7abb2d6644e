package io.gobridge.mqtt.route.json;

import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.TokenLimit;
import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/**
 * Reads CBOR with Jackson, with the same warnings and errors as JSON. Refers to no class
 * of Jackson's CBOR module, which is an optional dependency.
 */
public final class CborPayloadFormat extends JacksonPayloadFormat {

	/**
	 * Creates a format with the CBOR mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public CborPayloadFormat(ObjectMapper mapper) {
		super(mapper);
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		return ContentTypes.isCbor(contentType);
	}

	@Override
	@Nullable Object read(CheckingReader checking, byte[] payload) {
		ObjectReader reader = checking.jackson();
		int maxDepth = reader.parserFactory().streamReadConstraints().getMaxNestingDepth();
		TokenLimit.check(payload, () -> reader.createParser(payload), CborTags.check(payload, maxDepth));
		return checking.read(payload);
	}

	@Override
	public String describe(Exception failure) {
		return (failure instanceof JacksonException jackson) ? JsonFailures.describeCbor(jackson)
				: ClassNames.ofInstance(failure);
	}

}
