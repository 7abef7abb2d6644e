package io.gobridge.mqtt.route.json;

import java.util.function.Predicate;

import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.TokenLimit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/**
 * Reads CBOR with Jackson, with the same rules and errors as JSON. Refers to no class of
 * Jackson's CBOR module, which is an optional dependency.
 */
public final class CborPayloadFormat extends JacksonPayloadFormat {

	/**
	 * Creates a format with the CBOR mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 * @param configured whether the application has set a property below
	 * {@code spring.jackson}
	 */
	public CborPayloadFormat(ObjectMapper mapper, Predicate<String> configured) {
		super(mapper, configured);
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		return ContentTypes.isCbor(contentType);
	}

	@Override
	@Nullable Object read(PayloadJsonReader rules, byte[] payload) {
		ObjectReader reader = rules.jackson;
		int maxDepth = reader.parserFactory().streamReadConstraints().getMaxNestingDepth();
		TokenLimit.check(payload, () -> reader.createParser(payload), CborTags.check(payload, maxDepth));
		return rules.read(payload);
	}

	@Override
	public String describe(Exception failure) {
		return JsonFailures.describe(failure, "CBOR",
				"the CBOR is corrupt or cut off, or it is not CBOR although the content type of the message or its route says so");
	}

}
