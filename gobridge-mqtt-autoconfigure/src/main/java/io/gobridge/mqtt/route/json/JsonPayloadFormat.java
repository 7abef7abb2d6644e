package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Locale;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import io.gobridge.mqtt.route.payload.TokenLimit;
import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads JSON with Jackson: payloads without a content type, and those whose content type
 * is JSON.
 */
public final class JsonPayloadFormat extends JacksonPayloadFormat {

	private static final String APPLICATION_JSON = "application/json";

	private final JsonMapper mapper;

	private final @Nullable CborPayloadFormat cbor;

	/**
	 * Creates a format with the JSON mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public JsonPayloadFormat(JsonMapper mapper) {
		this(mapper, null);
	}

	/**
	 * Creates a format that has one for CBOR beside it.
	 * @param mapper reads the payloads; thread-safe
	 * @param cbor reads those that are CBOR, or {@code null}
	 */
	public JsonPayloadFormat(JsonMapper mapper, @Nullable CborPayloadFormat cbor) {
		super(mapper);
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
	public Decoder decoder(Type type, RouteWarnings warnings) {
		KotlinPayloads.check(this.mapper, type, warnings.owner());
		return super.decoder(type, warnings);
	}

	@Override
	@Nullable Object read(CheckingReader reader, byte[] payload) {
		try {
			return readBounded(reader, payload);
		}
		catch (StreamReadException ex) {
			byte[] respelled = this.mapper.isEnabled(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
					? NonFiniteSpelling.normalize(payload) : payload;
			if (Arrays.equals(respelled, payload)) {
				throw DecimalCommaException.insteadOf(ex, reader.jackson(), payload, this.properties);
			}
			return readBounded(reader, respelled);
		}
	}

	private static @Nullable Object readBounded(CheckingReader reader, byte[] payload) {
		TokenLimit.check(payload, () -> reader.jackson().createParser(payload), false);
		return reader.read(payload);
	}

	@Override
	public @Nullable BuiltInPayloadFormat cbor() {
		return this.cbor;
	}

	@Override
	public String describe(Exception failure) {
		return (failure instanceof JacksonException jackson) ? JsonFailures.describe(jackson)
				: ClassNames.ofInstance(failure);
	}

}
