package io.gobridge.mqtt.route.json;

import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

import io.gobridge.mqtt.route.payload.PayloadConversion;
import io.gobridge.mqtt.route.payload.TimeRules;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TreeNode;
import tools.jackson.databind.JavaType;

import org.springframework.util.ClassUtils;

/**
 * The form of a value, which tells whether it may be meant for a type that cannot read
 * it. 21.9 may be meant for an integer, and "ON" may not.
 */
enum ValueKind {

	/** A string without digits or brackets. */
	WORD,

	/** {@code true}, {@code false}, 0 or 1. */
	FLAG,

	INTEGER,

	FRACTION,

	/** An object or array. */
	STRUCTURE,

	/** {@code null}, or a string that may encode anything, such as "8 ug/m3" or JSON. */
	UNCLEAR;

	private static final Pattern LETTERS = Pattern.compile("[\\p{L} _/-]*+");

	/** The kind of the value at which a parser is. */
	static ValueKind of(JsonParser value) {
		return switch (value.currentToken()) {
			case VALUE_STRING -> LETTERS.matcher(value.getString()).matches() ? WORD : UNCLEAR;
			case VALUE_TRUE, VALUE_FALSE -> FLAG;
			case VALUE_NUMBER_INT -> Set.of("0", "1").contains(value.getString()) ? FLAG : INTEGER;
			case VALUE_NUMBER_FLOAT -> FRACTION;
			case START_OBJECT, START_ARRAY -> STRUCTURE;
			default -> UNCLEAR;
		};
	}

	/** The kinds of value that may be meant for a type. */
	static Set<ValueKind> meantFor(JavaType type) {
		if (type.isReferenceType()) {
			return meantFor(type.getContentType());
		}
		if (type.isCollectionLikeType() || type.isArrayType()) {
			Set<ValueKind> kinds = EnumSet.of(STRUCTURE);
			// A class that is a list of itself has no element to ask.
			kinds.addAll(type.getContentType().isContainerType() ? Set.of(UNCLEAR) : meantFor(type.getContentType()));
			return kinds;
		}
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
		if (raw == Object.class || TreeNode.class.isAssignableFrom(raw)) {
			return EnumSet.allOf(ValueKind.class);
		}
		if (raw == String.class) {
			return EnumSet.complementOf(EnumSet.of(STRUCTURE));
		}
		// Each device has its own words for a state, and some send a constant's position.
		if (raw == Boolean.class) {
			return EnumSet.of(UNCLEAR, WORD, FLAG);
		}
		if (raw.isEnum()) {
			return EnumSet.of(UNCLEAR, WORD, FLAG, INTEGER);
		}
		if (Number.class.isAssignableFrom(raw) || TimeRules.isDate(raw) || TemporalAccessor.class.isAssignableFrom(raw)
				|| TemporalAmount.class.isAssignableFrom(raw)) {
			return EnumSet.of(UNCLEAR, INTEGER, FRACTION);
		}
		return EnumSet.of(UNCLEAR, PayloadConversion.isScalar(raw) ? WORD : STRUCTURE);
	}

}
