package io.gobridge.mqtt.route.json;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.TextRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.node.StringNode;

import org.springframework.util.ReflectionUtils;

/**
 * Reads an enum constant in any letter case that cannot change a unit, and refuses a
 * number that Jackson has taken for a position.
 */
final class EnumRule extends DelegatingDeserializer {

	/** The constants by the names and codes that the application's mapper accepts. */
	private final Map<String, Object> names;

	private final boolean anyCase;

	/** Whether the application has said how numbers are read. */
	private final boolean positions;

	private EnumRule(ValueDeserializer<?> deserializer, Map<String, Object> names, boolean anyCase, boolean positions) {
		super(deserializer);
		this.names = names;
		this.anyCase = anyCase;
		this.positions = positions;
	}

	static EnumRule around(ValueDeserializer<?> deserializer, ObjectMapper mapper, Predicate<String> configured) {
		JsonFormat format = deserializer.handledType().getAnnotation(JsonFormat.class);
		return new EnumRule(deserializer, names(deserializer.handledType(), mapper),
				!configured.test("mapper.accept-case-insensitive-enums")
						&& !mapper.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS),
				configured.test("datatype.enum.fail-on-numbers-for-enums")
						|| mapper.isEnabled(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
						|| mapper.isEnabled(EnumFeature.WRITE_ENUMS_USING_INDEX)
						|| (format != null && format.shape().isNumeric()));
	}

	/**
	 * Tries each likely name, since Jackson's own table is private and changes its form.
	 */
	private static Map<String, Object> names(Class<?> type, ObjectMapper mapper) {
		ObjectReader strict = mapper.readerFor(type)
			.with(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
			.without(DeserializationFeature.UNWRAP_ROOT_VALUE)
			.withoutFeatures(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
					EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
		Map<String, Object> names = new HashMap<>();
		for (Object constant : type.getEnumConstants()) {
			Field field = ReflectionUtils.findField(type, ((Enum<?>) constant).name());
			JsonAlias alias = (field != null) ? field.getAnnotation(JsonAlias.class) : null;
			List<Supplier<JsonNode>> likely = new ArrayList<>(List.of(() -> mapper.valueToTree(constant)));
			Stream
				.concat(Stream.of(((Enum<?>) constant).name(), constant.toString()),
						(alias != null) ? Stream.of(alias.value()) : Stream.empty())
				.forEach((name) -> likely.add(() -> StringNode.valueOf(name)));
			for (Supplier<JsonNode> each : likely) {
				try {
					String name = each.get().asString();
					if (strict.readValue(StringNode.valueOf(name)) == constant) {
						names.put(name, constant);
					}
				}
				catch (RuntimeException ex) {
					// The mapper knows the constant by another name.
				}
			}
		}
		return names;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new EnumRule(deserializer, this.names, this.anyCase, this.positions);
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		return new EnumRule(super.createContextual(context, property).getDelegatee(), this.names, this.anyCase,
				this.positions || findFormatOverrides(context, property, handledType()).getShape().isNumeric());
	}

	@Override
	public @Nullable Object deserialize(JsonParser given, DeserializationContext context) {
		JsonParser parser = MemberParser.unwrap(given);
		boolean named = parser.hasToken(JsonToken.VALUE_STRING)
				|| (!this.positions && parser.hasToken(JsonToken.VALUE_NUMBER_INT));
		if (!named) {
			return this._delegatee.deserialize(parser, context);
		}
		String name = parser.getString().trim();
		Object exact = this.names.get(name);
		return (exact != null) ? exact : inexact(parser, context, name);
	}

	private @Nullable Object inexact(JsonParser parser, DeserializationContext context, String name) {
		List<String> similar = this.names.keySet()
			.stream()
			.filter((known) -> this.anyCase && known.equalsIgnoreCase(name))
			.toList();
		if (similar.stream().map(this.names::get).distinct().count() > 1) {
			throw TextRules.ambiguousConstant(handledType());
		}
		boolean unit = similar.stream().anyMatch((known) -> TextRules.caseIsMeaningful(name, known));
		Object value;
		try {
			value = (similar.isEmpty() || unit) ? this._delegatee.deserialize(parser, context)
					: this.names.get(similar.get(0));
		}
		catch (InvalidFormatException ex) {
			throw unit ? TextRules.ambiguousUnit(handledType()) : ex;
		}
		if (!this.positions && value instanceof Enum<?> constant && name.equals(Integer.toString(constant.ordinal()))) {
			throw TextRules.ambiguousPosition(handledType());
		}
		return value;
	}

}
