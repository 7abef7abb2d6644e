package io.gobridge.mqtt.route.json;

import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.gobridge.mqtt.route.payload.PayloadConversion;
import io.gobridge.mqtt.route.payload.TimeRules;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TreeNode;
import tools.jackson.databind.JavaType;

import org.springframework.util.ClassUtils;

/**
 * Recognizes the values that are meant for a type, even if it cannot read them. 21.9 is
 * meant for an integer, and "ON" is not. Any word may be meant for a flag or an enum,
 * since each device has its own.
 */
final class ValueKind {

	/** A number, which may have a decimal comma or a unit. */
	private static final Pattern NUMBER = Pattern.compile("\\s*+[-+]?\\d++([.,]\\d++)?\\D*+");

	private ValueKind() {
	}

	static Predicate<InexactMembers.Member> of(JavaType type) {
		if (type.isReferenceType()) {
			return of(type.getContentType());
		}
		if (type.isCollectionLikeType() || type.isArrayType()) {
			return of(type.getContentType()).or((member) -> member.token.isStructStart());
		}
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
		if (raw == Object.class || TreeNode.class.isAssignableFrom(raw)) {
			return (member) -> true;
		}
		if (raw == String.class) {
			return (member) -> member.token.isScalarValue();
		}
		if (raw == Boolean.class) {
			return (member) -> member.token.isBoolean() || member.token == JsonToken.VALUE_STRING
					|| member.text.equals("0") || member.text.equals("1");
		}
		if (Number.class.isAssignableFrom(raw)) {
			return (member) -> member.token.isNumeric() || NUMBER.matcher(member.text).matches();
		}
		if (raw.isEnum()) {
			// Publishers in C# and Go send a constant's position.
			return (member) -> member.token.isScalarValue() && member.token != JsonToken.VALUE_NUMBER_FLOAT;
		}
		if (TimeRules.isDate(raw) || TemporalAccessor.class.isAssignableFrom(raw)
				|| TemporalAmount.class.isAssignableFrom(raw)) {
			return (member) -> member.token.isNumeric() || member.text.chars().anyMatch(Character::isDigit);
		}
		JsonToken usual = PayloadConversion.isScalar(raw) ? JsonToken.VALUE_STRING : JsonToken.START_OBJECT;
		return (member) -> member.token == usual;
	}

}
