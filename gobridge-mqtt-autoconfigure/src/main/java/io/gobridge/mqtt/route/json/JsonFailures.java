package io.gobridge.mqtt.route.json;

import java.time.DateTimeException;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;

import org.springframework.beans.BeanUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Says why Jackson has refused a payload, by the exception's class, path and location.
 * Jackson's own messages quote the payload, which may be confidential.
 */
final class JsonFailures {

	/**
	 * The longest property path in a description. The name of an unknown property comes
	 * from the publisher, and can have any length.
	 */
	private static final int MAX_PATH = 200;

	private static final String NOT_A_TIMESTAMP = "a date or time is not in the ISO 8601 form of its type. For "
			+ "2026-01-05T10:00:00+08:00, declare an Instant or OffsetDateTime. Without an offset, declare a LocalDateTime; "
			+ "for another form, set @JsonFormat, with a timezone if an Instant's pattern has none. For a number, declare a long";

	private static final String MISSING = "a required value is missing or null";

	private static final String UNKNOWN_CONSTANTS = ". To read an unknown or empty one as null, set "
			+ "spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true";

	private JsonFailures() {
	}

	/**
	 * Describes a failure.
	 * @param format "JSON" or "CBOR"
	 * @param malformed the description of a syntax error
	 */
	static String describe(Exception thrown, String format, String malformed) {
		String refusal = RefusedValueException.explain(thrown);
		if (!(thrown instanceof JacksonException failure)) {
			return (refusal != null) ? refusal
					: (thrown instanceof DateTimeException) ? NOT_A_TIMESTAMP : ClassNames.ofInstance(thrown);
		}
		String cause = (refusal != null) ? refusal : cause(failure, format, malformed);
		String path = path(failure.getPath());
		TokenStreamLocation location = failure.getLocation();
		String place = ClassNames.ofInstance(failure) + (path.isEmpty() ? "" : " at property '" + path + "'")
				+ ((location != null && location.getLineNr() > 0)
						? " at line " + location.getLineNr() + ", column " + location.getColumnNr() : "");
		return (cause != null) ? cause + " (" + place + ")" : place;
	}

	/**
	 * Whether the description of a failure is free of payload data. That is the case if
	 * it names only properties that the application's types declare. Any other name comes
	 * from the publisher.
	 */
	static boolean isValueFree(JacksonException failure, DeclaredProperties properties) {
		return failure.getPath()
			.stream()
			.filter(JsonFailures::isNamed)
			.allMatch((reference) -> properties.declares(reference.from(), reference.getPropertyName()));
	}

	private static boolean isNamed(JacksonException.Reference reference) {
		return reference.getPropertyName() != null && !(reference.from() instanceof Map);
	}

	private static @Nullable String cause(JacksonException failure, String format, String malformed) {
		if (failure instanceof StreamConstraintsException) {
			// The message has only the name of a limit, and sizes.
			return failure.getOriginalMessage();
		}
		if (failure instanceof InputCoercionException) {
			return "a number is out of range for its type. Declare a larger one";
		}
		if (failure instanceof StreamReadException) {
			return (failure instanceof UnexpectedEndOfInputException) ? "the " + format + " is cut off" : malformed;
		}
		Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
		if (failure instanceof ValueInstantiationException creation) {
			// The @JsonCreator of an enum reports an unknown constant with an
			// IllegalArgumentException.
			boolean unknown = creation.getType() != null && creation.getType().isEnumType()
					&& failure.getCause() instanceof IllegalArgumentException;
			return "the constructor threw " + ClassNames.ofInstance(root) + (unknown ? UNKNOWN_CONSTANTS : "");
		}
		if (root instanceof DateTimeException) {
			return NOT_A_TIMESTAMP;
		}
		if (failure instanceof InvalidDefinitionException definition) {
			String tree = (definition.getType() != null) ? ForeignTrees.explain(definition.getType().getRawClass())
					: null;
			return (tree != null) ? tree : "Jackson cannot create the type, whatever the payload";
		}
		return (failure instanceof MismatchedInputException mismatch) ? mismatch(mismatch) : null;
	}

	private static @Nullable String mismatch(MismatchedInputException failure) {
		Class<?> type = failure.getTargetType();
		if (failure instanceof InvalidTypeIdException id) {
			return (id.getTypeId() == null && failure.getCurrentToken() == JsonToken.VALUE_STRING)
					? misfit(JsonToken.VALUE_STRING, id.getBaseType().getRawClass())
					: "its type id is missing or unknown";
		}
		if (failure instanceof UnrecognizedPropertyException) {
			return "it has a property that the type does not have. To skip it, set spring.jackson.deserialization.fail-on-unknown-properties=false";
		}
		if (failure instanceof InvalidNullException) {
			return MISSING + (KotlinDetector.isKotlinPresent() ? ". In Kotlin, declare its type as nullable" : "");
		}
		if (type == null) {
			return null;
		}
		JsonToken token = failure.getCurrentToken();
		// Jackson takes an empty string for null, and any other for an invalid format.
		if (token == JsonToken.VALUE_NULL || token == JsonToken.END_OBJECT || (token == JsonToken.VALUE_STRING
				&& type.isPrimitive() && !(failure instanceof InvalidFormatException))) {
			Class<?> element = type.isArray() ? type.getComponentType() : type;
			return element.isPrimitive() ? missingPrimitive(element) : MISSING;
		}
		if (type.isEnum()) {
			return "a value stands for none of " + LogText.some(Arrays.asList(type.getEnumConstants()))
					+ UNKNOWN_CONSTANTS;
		}
		if (TemporalAccessor.class.isAssignableFrom(type) || Date.class.isAssignableFrom(type)) {
			return NOT_A_TIMESTAMP;
		}
		return Objects.requireNonNullElse(ForeignTrees.explain(type), misfit(token, type));
	}

	private static String misfit(@Nullable JsonToken token, Class<?> type) {
		String sent = switch (token) {
			case START_ARRAY -> "an array";
			case START_OBJECT -> "an object";
			case VALUE_STRING -> "a string";
			case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
			case VALUE_TRUE, VALUE_FALSE -> "a boolean";
			case null, default -> "a value";
		};
		return sent + " is not a valid " + type.getSimpleName() + ". Declare the type that the publisher sends"
				+ ((token == JsonToken.VALUE_STRING && !BeanUtils.isSimpleValueType(type) && type != byte[].class)
						? ". If the string holds JSON, the publisher has encoded it twice" : "");
	}

	private static String missingPrimitive(Class<?> primitive) {
		String name = primitive.getSimpleName();
		String kotlin = KotlinDetector.isKotlinPresent() ? " (" + StringUtils.capitalize(name) + "? in Kotlin)" : "";
		return MISSING + ". Declare " + ClassUtils.resolvePrimitiveIfNecessary(primitive).getSimpleName() + kotlin
				+ " instead of " + name + ", or read it as " + ((primitive == boolean.class) ? "false" : "0")
				+ " with spring.jackson.deserialization.fail-on-null-for-primitives=false";
	}

	// Shows property names, but masks the keys of maps, which are payload data.
	private static String path(List<JacksonException.Reference> references) {
		StringBuilder path = new StringBuilder();
		for (JacksonException.Reference reference : references) {
			if (reference.getPropertyName() == null) {
				path.append('[').append(reference.getIndex()).append(']');
			}
			else if (isNamed(reference)) {
				path.append(path.isEmpty() ? "" : ".").append(reference.getPropertyName());
			}
			else {
				path.append("[...]");
			}
		}
		return LogText.escaped((path.length() > MAX_PATH) ? path.substring(0, MAX_PATH) + "..." : path.toString());
	}

}
