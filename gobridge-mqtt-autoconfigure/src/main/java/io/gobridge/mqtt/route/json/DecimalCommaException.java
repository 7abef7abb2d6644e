package io.gobridge.mqtt.route.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;

/**
 * A number in JSON has a decimal comma. In <code>{"value": 21,5}</code>, Jackson reads
 * the comma as the end of the property. Jackson's own exception therefore names neither
 * the property nor its type.
 */
final class DecimalCommaException extends StreamReadException {

	private static final long serialVersionUID = 1L;

	private static final Pattern NUMBER = Pattern.compile("\\s*+-?\\d++,\\d++\\s*+");

	/** How many bytes are examined for a number; enough for any measured value. */
	private static final int LONGEST = 64;

	private final String property;

	private DecimalCommaException(StreamReadException cause, String property, @Nullable JavaType type) {
		super(null,
				"a number with a decimal comma is not "
						+ ((type != null) ? "a valid " + type.getRawClass().getSimpleName() : "valid")
						+ ". JSON needs a decimal point",
				cause.getLocation(), cause);
		this.property = property;
	}

	/**
	 * Returns the path to the number. Map keys and unknown properties are masked, since
	 * they are payload data.
	 */
	String property() {
		return this.property;
	}

	/**
	 * Finds out whether a decimal comma has caused a failure.
	 * @return a {@code DecimalCommaException} if so, otherwise the given failure
	 */
	static StreamReadException insteadOf(StreamReadException failure, ObjectReader reader, byte[] payload,
			DeclaredProperties properties) {
		if (payload.length <= LONGEST && NUMBER.matcher(text(payload, 0)).matches()) {
			return new DecimalCommaException(failure, "", reader.getValueType());
		}
		if (!String.valueOf(failure.getOriginalMessage()).startsWith("Unexpected character")) {
			return failure;
		}
		try (JsonParser parser = reader.createParser(payload)) {
			int offset = numberBeforeFailure(parser);
			boolean found = offset >= 0 && parser.streamReadContext().inObject()
					&& NUMBER.matcher(text(payload, offset)).lookingAt();
			return found ? at(parser.streamReadContext(), reader.getValueType(), properties, failure) : failure;
		}
	}

	/**
	 * Returns the byte offset of the last token before the parser fails. Returns -1 if
	 * that token is not an integer, or if the parser does not fail.
	 */
	private static int numberBeforeFailure(JsonParser parser) {
		int offset = -1;
		try {
			for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
				offset = (token == JsonToken.VALUE_NUMBER_INT) ? (int) parser.currentTokenLocation().getByteOffset()
						: -1;
			}
			return -1;
		}
		catch (JacksonException ex) {
			return offset;
		}
	}

	private static String text(byte[] payload, int offset) {
		return new String(payload, offset, Math.min(LONGEST, payload.length - offset), StandardCharsets.US_ASCII);
	}

	private static DecimalCommaException at(TokenStreamContext innermost, JavaType root, DeclaredProperties properties,
			StreamReadException failure) {
		Deque<TokenStreamContext> steps = new ArrayDeque<>();
		for (TokenStreamContext step = innermost; !step.inRoot(); step = step.getParent()) {
			steps.addFirst(step);
		}
		StringBuilder path = new StringBuilder();
		JavaType type = root;
		for (TokenStreamContext step : steps) {
			JavaType owner = unwrap(type);
			if (step.inArray() || owner == null || owner.isContainerType()) {
				path.append(step.inArray() ? "[" + step.getCurrentIndex() + "]" : "[...]");
				type = (owner != null) ? owner.getContentType() : null;
			}
			else {
				type = properties.typeOf(owner, step.currentName());
				path.append((type == null) ? "[...]" : (path.isEmpty() ? "" : ".") + step.currentName());
			}
		}
		return new DecimalCommaException(failure, path.toString(), unwrap(type));
	}

	/**
	 * Returns the content type of a reference type such as {@code Optional}, and any
	 * other type unchanged.
	 */
	private static @Nullable JavaType unwrap(@Nullable JavaType type) {
		return (type != null && type.isReferenceType()) ? type.getReferencedType() : type;
	}

}
