package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Predicate;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.TokenLimit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads JSON with Jackson: payloads without a content type, and those whose content type
 * is JSON.
 */
public final class JsonPayloadFormat extends JacksonPayloadFormat {

	private static final String APPLICATION_JSON = "application/json";

	private static final String MALFORMED = "it is not valid JSON. Look for a decimal comma, a trailing comma or text "
			+ "without quotes. For NaN, set spring.jackson.json.read.allow-non-numeric-numbers=true; other keys below "
			+ "spring.jackson.json.read allow single quotes, comments and more. For another format, such as XML, take a "
			+ "String or add a MessageConverter";

	private final JsonMapper mapper;

	private final @Nullable CborPayloadFormat cbor;

	/**
	 * Creates a format with the JSON mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public JsonPayloadFormat(JsonMapper mapper) {
		this(mapper, null, (property) -> false);
	}

	/**
	 * Creates a format that has one for CBOR beside it.
	 * @param mapper reads the payloads; thread-safe
	 * @param cbor reads those that are CBOR, or {@code null}
	 * @param configured whether the application has set a property below
	 * {@code spring.jackson}
	 */
	public JsonPayloadFormat(JsonMapper mapper, @Nullable CborPayloadFormat cbor, Predicate<String> configured) {
		super(mapper, configured);
		this.cbor = cbor;
		this.mapper = mapper;
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		if (contentType == null || contentType.equals(APPLICATION_JSON)) {
			return true;
		}
		int end = contentType.indexOf(';');
		String type = ((end < 0) ? contentType : contentType.substring(0, end)).trim().toLowerCase(Locale.ROOT);
		return type.isEmpty() || type.equals(APPLICATION_JSON) || type.equals("text/json") || type.endsWith("+json");
	}

	@Override
	public Decoder decoder(Type type, String owner) {
		KotlinPayloads.check(this.mapper, type, owner);
		return super.decoder(type, owner);
	}

	@Override
	@Nullable Object read(PayloadJsonReader reader, byte[] payload) {
		// No JSON in UTF-8 begins like this, and Jackson would choose UTF-16 or UTF-32.
		if (payload.length > 1 && (payload[0] == 0 || payload[1] == 0 || (payload[0] & 0xFE) == 0xFE)) {
			throw new RefusedValueException("it is not JSON in UTF-8. Name its charset in the content type");
		}
		try {
			return readBounded(reader, payload);
		}
		catch (StreamReadException ex) {
			byte[] respelled = this.mapper.isEnabled(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
					? NonFiniteSpelling.normalize(payload) : payload;
			if (Arrays.equals(respelled, payload)) {
				throw ex;
			}
			return readBounded(reader, respelled);
		}
	}

	private static @Nullable Object readBounded(PayloadJsonReader reader, byte[] payload) {
		TokenLimit.checkJson(payload, () -> reader.jackson.createParser(payload));
		return reader.read(payload);
	}

	@Override
	public @Nullable BuiltInPayloadFormat cbor() {
		return this.cbor;
	}

	@Override
	public String describe(Exception failure) {
		return JsonFailures.describe(failure, "JSON", MALFORMED);
	}

}
