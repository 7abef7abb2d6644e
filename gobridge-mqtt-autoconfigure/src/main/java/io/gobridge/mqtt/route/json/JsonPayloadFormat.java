package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.Locale;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads JSON with Jackson: payloads without a content type, and those whose content type
 * is JSON.
 */
public final class JsonPayloadFormat implements BuiltInPayloadFormat {

	private static final String APPLICATION_JSON = "application/json";

	private final JsonMapper mapper;

	private final JsonParsers parsers;

	/**
	 * Creates a format with the JSON mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public JsonPayloadFormat(JsonMapper mapper) {
		this.mapper = mapper;
		this.parsers = new JsonParsers(mapper);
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
	public Decoder decoder(Type type) {
		return decoder(type, "An MQTT handler");
	}

	@Override
	public Decoder decoder(Type type, String owner) {
		KotlinPayloads.check(this.mapper, type, owner);
		return new ReaderDecoder(type, owner);
	}

	@Override
	public String describe(Exception failure) {
		return (failure instanceof JacksonException jackson) ? JsonFailures.describe(jackson)
				: failure.getClass().getSimpleName();
	}

	@Override
	public boolean exceedsLimit(Exception failure) {
		return failure instanceof StreamConstraintsException;
	}

	/**
	 * Creates its reader for the first payload: that takes longer than everything else in
	 * a route, and a reader does not reject a type before it reads.
	 */
	private final class ReaderDecoder implements Decoder {

		private final Type type;

		private final String owner;

		private volatile JsonParsers.@Nullable TypeReader reader;

		ReaderDecoder(Type type, String owner) {
			this.type = type;
			this.owner = owner;
		}

		@Override
		public @Nullable Object decode(byte[] payload) {
			JsonParsers.TypeReader reader = this.reader;
			return ((reader != null) ? reader : createReader()).read(payload);
		}

		/** Only one, since each warns once. */
		private synchronized JsonParsers.TypeReader createReader() {
			JsonParsers.TypeReader reader = this.reader;
			if (reader == null) {
				reader = JsonPayloadFormat.this.parsers.readerFor(this.type, this.owner);
				this.reader = reader;
			}
			return reader;
		}

	}

}
