package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.gobridge.mqtt.route.PayloadFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads JSON with Jackson: payloads without a content type, and those whose content type
 * is JSON.
 */
public final class JsonPayloadFormat implements PayloadFormat {

	private static final String APPLICATION_JSON = "application/json";

	/** An unknown property has whatever name the publisher chose, however long. */
	private static final int MAX_PATH = 200;

	private final JsonParsers parsers;

	/**
	 * Creates a format with the JSON mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public JsonPayloadFormat(JsonMapper mapper) {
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
		return new ReaderDecoder(type);
	}

	@Override
	public String describe(Exception failure) {
		String description = failure.getClass().getSimpleName();
		if (!(failure instanceof JacksonException jackson)) {
			return description;
		}
		String path = path(jackson.getPath());
		TokenStreamLocation location = jackson.getLocation();
		return description + (path.isEmpty() ? "" : " at property '" + path + "'")
				+ ((location != null) ? " at line " + location.getLineNr() + ", column " + location.getColumnNr() : "");
	}

	// Property names belong to the application, but the keys of a map are content.
	private static String path(List<JacksonException.Reference> references) {
		StringBuilder path = new StringBuilder();
		for (JacksonException.Reference reference : references) {
			if (reference.getPropertyName() == null) {
				path.append('[').append(reference.getIndex()).append(']');
			}
			else if (reference.from() instanceof Map) {
				path.append("[...]");
			}
			else {
				path.append(path.isEmpty() ? "" : ".").append(reference.getPropertyName());
			}
		}
		return (path.length() > MAX_PATH) ? path.substring(0, MAX_PATH) + "..." : path.toString();
	}

	/**
	 * Creates its reader for the first payload: that takes longer than everything else in
	 * a route, and a reader does not reject a type before it reads.
	 */
	private final class ReaderDecoder implements Decoder {

		private final Type type;

		private volatile JsonParsers.@Nullable TypeReader reader;

		ReaderDecoder(Type type) {
			this.type = type;
		}

		@Override
		public @Nullable Object decode(byte[] payload) {
			JsonParsers.TypeReader reader = this.reader;
			if (reader == null) {
				reader = JsonPayloadFormat.this.parsers.readerFor(this.type);
				this.reader = reader;
			}
			return reader.read(payload);
		}

	}

}
