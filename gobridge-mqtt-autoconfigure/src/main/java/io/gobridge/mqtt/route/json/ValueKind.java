package io.gobridge.mqtt.route.json;

import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.payload.PayloadConversion;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TreeNode;
import tools.jackson.databind.JavaType;

import org.springframework.util.ClassUtils;

/**
 * Recognizes the values that are meant for a type, even if it cannot read them. 21.9 is
 * meant for an integer, and "ON" is not.
 */
final class ValueKind {

	/** A number, which may have a decimal comma or a unit. */
	private static final Pattern NUMBER = Pattern.compile("\\s*+[-+]?\\d++([.,]\\d++)?\\D*+");

	private static final List<String> FLAGS = List.of("0", "1", "true", "false");

	private ValueKind() {
	}

	static Predicate<InexactMembers.Member> of(JavaType type) {
		if (type.isReferenceType()) {
			return of(type.getContentType());
		}
		if (type.isCollectionLikeType() || type.isArrayType()) {
			return (member) -> member.token.isStructStart();
		}
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.getRawClass());
		if (raw == Object.class || TreeNode.class.isAssignableFrom(raw)) {
			return (member) -> true;
		}
		if (raw == String.class) {
			return (member) -> member.token.isScalarValue();
		}
		if (raw == Boolean.class) {
			return (member) -> member.token.isBoolean() || FLAGS.contains(member.text);
		}
		if (Number.class.isAssignableFrom(raw)) {
			return (member) -> member.token.isNumeric() || NUMBER.matcher(member.text).matches();
		}
		if (raw.isEnum()) {
			List<String> names = Stream.of(raw.getEnumConstants()).map((each) -> ((Enum<?>) each).name()).toList();
			return (member) -> names.contains(member.text) || names.stream().anyMatch(member.text::equalsIgnoreCase);
		}
		if (TimePattern.isDate(raw) || TemporalAccessor.class.isAssignableFrom(raw)
				|| TemporalAmount.class.isAssignableFrom(raw)) {
			return (member) -> member.token.isNumeric() || member.text.chars().anyMatch(Character::isDigit);
		}
		boolean scalar = PayloadConversion.isScalar(raw);
		return (member) -> !scalar && member.token == JsonToken.START_OBJECT;
	}

}
