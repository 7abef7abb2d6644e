package io.gobridge.mqtt.actuate;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;

/**
 * Turns the JSON body of a write operation into the operation's arguments. Spring Boot's
 * own parsing silently converts a number to a string, and refuses an array without naming
 * the field. This reader converts every value to a string. It also adds synthetic
 * arguments that tell {@link EndpointArgumentValidator} the JSON type of each field.
 * Without Jackson, bodies are left to Spring Boot.
 */
public final class EndpointBodyReader {

	/**
	 * The prefix of the synthetic arguments that hold the JSON type of each field. The
	 * field's name follows it.
	 */
	static final String TYPE_OF = "\0type:";

	/** The synthetic argument that holds the reason for refusing the body with 400. */
	static final String INVALID = "\0invalid";

	/** The synthetic argument that holds the reason for refusing the body with 413. */
	static final String TOO_LARGE = "\0tooLarge";

	/**
	 * The size limit of a body, in bytes. A body of this size is still cheap to parse,
	 * and has ample room for any real list of filters.
	 */
	private static final int MAX_SIZE = 1 << 20;

	/**
	 * The maximum number of bytes that one byte of a payload takes up in JSON. An escaped
	 * control character has this length.
	 */
	private static final int MAX_ESCAPE_SIZE = 6;

	/**
	 * Caps the size of a body that carries the corrected payload of a dead letter, so
	 * that the body fits into a Java string.
	 */
	private static final int MAX_CORRECTION_SIZE = 1 << 29;

	private static final boolean JACKSON_PRESENT = ClassUtils.isPresent("tools.jackson.core.JsonParser",
			EndpointBodyReader.class.getClassLoader());

	private final ExposedEndpoints endpoints;

	private final Supplier<Collection<MqttSessionParts>> sessions;

	/**
	 * Creates the reader.
	 * @param endpoints knows the paths of the operations
	 * @param sessions supplies the sessions, whose maximum payload size limits a
	 * corrected dead-letter payload
	 */
	public EndpointBodyReader(ExposedEndpoints endpoints, Supplier<Collection<MqttSessionParts>> sessions) {
		this.endpoints = endpoints;
		this.sessions = sessions;
	}

	private int maxCorrectionSize() {
		long maxPayloadSize = this.sessions.get()
			.stream()
			.mapToLong((parts) -> parts.session().settings().maxPayloadSize())
			.max()
			.orElse(0);
		// A body is held several times while it is read, so a large payload cannot have
		// all its bytes escaped.
		long affordable = Math.max(2 * maxPayloadSize, Runtime.getRuntime().maxMemory() / 16);
		return (int) Math.min(MAX_SIZE + Math.min(MAX_ESCAPE_SIZE * maxPayloadSize, affordable), MAX_CORRECTION_SIZE);
	}

	/**
	 * Returns how many bytes the body of a request may have.
	 * @param pattern the path pattern that the request has matched
	 * @param type the content type of the request
	 * @return the limit, or {@code null} unless the request sends JSON to a write
	 * operation of the MQTT endpoints
	 */
	@Nullable Integer limit(@Nullable Object pattern, @Nullable MediaType type) {
		if (!JACKSON_PRESENT || type == null
				|| !("json".equals(type.getSubtype()) || "json".equals(type.getSubtypeSuffix()))) {
			return null;
		}
		return this.endpoints.writtenAt(String.valueOf(pattern))
			.map((id) -> "mqttdeadletters".equals(id) ? maxCorrectionSize() : MAX_SIZE)
			.orElse(null);
	}

	/**
	 * Converts a body to arguments.
	 * @param body the first bytes of the body; more than the limit if the body is too
	 * large
	 * @param selectors the path variables, which a field of the same name must not
	 * override
	 */
	static Map<String, @Nullable String> read(byte[] body, int limit, @Nullable MediaType type, Map<?, ?> selectors) {
		Charset charset = Objects.requireNonNullElse((type != null) ? type.getCharset() : null, StandardCharsets.UTF_8);
		if (body.length > limit) {
			return tooLarge(new String(body, charset), limit);
		}
		String json;
		try {
			json = charset.newDecoder().decode(ByteBuffer.wrap(body)).toString();
		}
		catch (CharacterCodingException ex) {
			return single(INVALID, "The body is not valid " + charset.name());
		}
		// Windows tools begin a file with a byte order mark.
		JsonFields object = JsonFields.of(json.startsWith("\uFEFF") ? json.substring(1) : json);
		if (object.problem() != null) {
			return single(INVALID, "The body must be a JSON object, but is invalid " + object.problem()
					+ ((object.invalidField() != null) ? ", in or after field '" + object.invalidField() + "'" : ""));
		}
		Map<String, @Nullable String> arguments = new LinkedHashMap<>();
		object.fields().forEach((field) -> add(field, selectors, arguments));
		return arguments;
	}

	private static void add(JsonFields.Field field, Map<?, ?> selectors, Map<String, @Nullable String> arguments) {
		String name = field.name();
		if (arguments.containsKey(name) && !Objects.equals(arguments.get(name), field.text())) {
			arguments.put(INVALID, "Field '" + name + "' must have a single value");
		}
		if (selectors.containsKey(name) && !Objects.equals(selectors.get(name), field.text())) {
			arguments.put(INVALID, "Field '" + name + "' is unknown; it is a part of the path");
		}
		arguments.put(name, field.text());
		arguments.put(TYPE_OF + name, field.type());
	}

	private static Map<String, @Nullable String> tooLarge(String beginning, int limit) {
		// If the size limit was reached inside the field "payload", answer 400 instead of
		// 413. A payload that is only slightly too large gets a 400 too.
		if ("payload".equals(JsonFields.of(beginning).invalidField())) {
			return single(INVALID, "Field 'payload' is larger than session.max-payload-size allows");
		}
		return single(TOO_LARGE, "The body may have " + limit + " bytes");
	}

	private static Map<String, @Nullable String> single(String name, String message) {
		Map<String, @Nullable String> arguments = new LinkedHashMap<>();
		arguments.put(name, message);
		return arguments;
	}

}
