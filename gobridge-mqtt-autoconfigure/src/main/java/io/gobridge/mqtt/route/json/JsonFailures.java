package io.gobridge.mqtt.route.json;

import java.time.DateTimeException;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.InputCoercionException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;

import org.springframework.core.KotlinDetector;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Says why Jackson refused a payload. Jackson's messages quote the payload, which may be
 * confidential, so they are only used to choose among our own sentences.
 */
final class JsonFailures {

	/**
	 * The longest property path in a description. The name of an unknown property comes
	 * from the publisher, and can have any length.
	 */
	private static final int MAX_PATH = 200;

	private static final String NOT_A_TIMESTAMP = "a date or time is not in the ISO 8601 form of its type. For "
			+ "2026-01-05T10:00:00+08:00, declare an Instant or OffsetDateTime. Without an offset, declare a LocalDateTime; "
			+ "for another form, set @JsonFormat";

	private static final String MISSING = "a required value is missing or null";

	private static final String UNKNOWN_CONSTANTS = ". To read an unknown or empty one as null, set "
			+ "spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true";

	private static final List<Cause> CAUSES = List.of(new Cause(
			"^(Non-standard|Unrecognized) token '[+-]?(?i:nan|inf|infinity)'|^Unexpected character \\('[nNiI]'.* follow minus sign",
			"it has NaN or an infinite number, which JSON does not allow. To read it into a double or float, set "
					+ "spring.jackson.json.read.allow-non-numeric-numbers=true"),
			new Cause(
					"^(Cannot coerce Floating-point value \\(|Numeric value \\(|Value \")[+-]?(NaN|INF|Infinity)[)\"]",
					"it has NaN or an infinite number, which its type cannot hold. Declare a double"),
			new Cause("^raw timestamp|^Failed to deserialize \\S+ from (timestamp|epoch day|decimal)",
					"a number is not a time of this type. Declare a long and convert it in the publisher's unit, "
							+ "as in Instant.EPOCH.plus(time, ChronoUnit.MILLIS)"),
			new Cause("^Trailing token",
					"it has more than one JSON document. Send each in its own message, or an array"),
			new Cause("^Unexpected end-of-input", "the JSON is cut off"),
			new Cause("^No content", "it has only white space"),
			new Cause("^Illegal (unquoted )?character",
					"it has a control character, such as NUL, that is not escaped" + allow("unescaped-control-chars")),
			new Cause("^Invalid UTF-8", "it is not valid UTF-8"),
			new Cause("^Unrecognized token",
					"it is not JSON: it has text without quotes. Take a String to get any text"),
			new Cause("^Unexpected character \\('<'",
					"it is XML or HTML, not JSON. Take a String, or add a MessageConverter"),
			new Cause("^Unexpected character \\('''",
					"it has single quotes, which JSON does not allow" + allow("single-quotes")),
			new Cause("^Unexpected character \\('/'.*comment",
					"it has a comment, which JSON does not allow" + allow("java-comments")),
			new Cause("^Unexpected character \\('[}\\]]'.*(double-quote|expected a (valid )?value)",
					"it has a trailing comma, or a value is missing" + allow("trailing-comma")),
			new Cause("^Unexpected character.*double-quote",
					"it is not JSON: a property name has no quotes" + allow("unquoted-property-names")),
			new Cause("^Invalid numeric value: Leading zero",
					"a number is not written as JSON requires" + allow("leading-zeros-for-numbers")),
			new Cause("^(Invalid|Unexpected character.* in) numeric value", "a number is not written as JSON requires"),
			new Cause("^(Cannot map `null`|Missing (required )?creator property)", MISSING),
			new Cause("^Could not resolve (sub)?type", "its type id is missing or unknown"));

	private static final Pattern NULL_FOR_PRIMITIVE = Pattern
		.compile("^Cannot (map|coerce) `null` .*FAIL_ON_NULL_FOR_PRIMITIVES");

	private static final Pattern FOUND = Pattern
		.compile("(?:from|coerce) (Array|Object|String|Number|Boolean|Integer|Floating-point|number) value");

	private JsonFailures() {
	}

	private static String allow(String feature) {
		return ". To read it, set spring.jackson.json.read.allow-" + feature + "=true";
	}

	static String describe(JacksonException failure) {
		return describe(failure, cause(failure, String.valueOf(failure.getOriginalMessage()), "JSON"));
	}

	/**
	 * Describes a failure to read CBOR. Syntax errors get descriptions that are specific
	 * to CBOR. An error in a value gets the same description as in JSON.
	 */
	static String describeCbor(JacksonException failure) {
		String message = String.valueOf(failure.getOriginalMessage());
		if (message.startsWith("Trailing token")) {
			return describe(failure, "bytes follow its first CBOR item. Send each in its own message, or an array");
		}
		if (failure instanceof StreamReadException && !(failure instanceof InputCoercionException)) {
			return describe(failure, (message.contains("end-of-input") ? "the CBOR is cut off" : "the CBOR is corrupt")
					+ ", or it is not CBOR although the content type of the message or its route says so");
		}
		return describe(failure, cause(failure, message, "CBOR"));
	}

	private static String describe(JacksonException failure, @Nullable String cause) {
		String path = shortened(
				(failure instanceof DecimalCommaException comma) ? comma.property() : path(failure.getPath()));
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

	private static @Nullable String cause(JacksonException failure, String message, String format) {
		if (failure instanceof DecimalCommaException) {
			return message;
		}
		if (failure instanceof StreamConstraintsException) {
			// This message of Jackson is safe to show: it has only the limit's name and
			// two numbers.
			return message.contains("exceeds the maximum allowed") ? message : "it exceeds a limit of Jackson";
		}
		String foreignTree = ForeignTrees.explain(failure);
		if (foreignTree != null) {
			return foreignTree;
		}
		if (failure instanceof MismatchedInputException mismatch && isMissingPrimitive(mismatch, message)) {
			return missingPrimitive(mismatch.getTargetType());
		}
		for (Cause cause : CAUSES) {
			if (cause.pattern.matcher(message).find()) {
				return cause.text;
			}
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
		if (failure instanceof InvalidNullException) {
			return isInKotlinClass(failure) ? MISSING + ". Declare its type as nullable" : MISSING;
		}
		if (failure instanceof InputCoercionException) {
			return "a number is out of range for its type. Declare a larger one";
		}
		if (failure instanceof UnrecognizedPropertyException) {
			return "it has a property that the type does not have. To skip it, set spring.jackson.deserialization.fail-on-unknown-properties=false";
		}
		if (failure instanceof InvalidDefinitionException) {
			return "Jackson cannot create the type, whatever the payload";
		}
		if (failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
			return mismatch(mismatch.getTargetType(), message, format);
		}
		return (failure instanceof StreamReadException) ? "it is not valid JSON" : null;
	}

	private static boolean isMissingPrimitive(MismatchedInputException failure, String message) {
		Class<?> type = failure.getTargetType();
		if (type == null) {
			return false;
		}
		// With FAIL_ON_NULL_FOR_PRIMITIVES, the Kotlin module treats primitives as
		// required, and so reports them with another message.
		return NULL_FOR_PRIMITIVE.matcher(message).find()
				|| (type.isPrimitive() && message.startsWith("Missing required") && isInKotlinClass(failure));
	}

	private static boolean isInKotlinClass(JacksonException failure) {
		List<JacksonException.Reference> path = failure.getPath();
		Object owner = path.isEmpty() ? null : path.get(path.size() - 1).from();
		return owner instanceof Class<?> type && KotlinDetector.isKotlinType(type);
	}

	private static String missingPrimitive(Class<?> target) {
		Class<?> primitive = target.isArray() ? target.getComponentType() : target;
		String name = primitive.getSimpleName();
		String kotlin = KotlinDetector.isKotlinPresent() ? " (" + StringUtils.capitalize(name) + "? in Kotlin)" : "";
		return MISSING + ". Declare " + ClassUtils.resolvePrimitiveIfNecessary(primitive).getSimpleName() + kotlin
				+ " instead of " + name + ", or read it as " + ((primitive == boolean.class) ? "false" : "0")
				+ " with spring.jackson.deserialization.fail-on-null-for-primitives=false";
	}

	private static String noConstant(Class<?> type) {
		return "a value stands for none of " + LogText.some(Arrays.asList(type.getEnumConstants()));
	}

	private static String mismatch(Class<?> type, String message, String format) {
		if (type.isEnum()) {
			return message.contains("FAIL_ON_NUMBERS_FOR_ENUMS") ? noConstant(type)
					: noConstant(type) + UNKNOWN_CONSTANTS;
		}
		if (TemporalAccessor.class.isAssignableFrom(type) || Date.class.isAssignableFrom(type)) {
			return NOT_A_TIMESTAMP;
		}
		Matcher found = FOUND.matcher(message);
		return (found.find() ? "a " + format + " " + found.group(1).toLowerCase(Locale.ROOT) + " " : "a ")
				+ "value is not a valid " + type.getSimpleName();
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
		return path.toString();
	}

	private static String shortened(String path) {
		return LogText.escaped((path.length() > MAX_PATH) ? path.substring(0, MAX_PATH) + "..." : path);
	}

	private record Cause(Pattern pattern, String text) {

		Cause(String pattern, String text) {
			this(Pattern.compile(pattern), text);
		}

	}

}
