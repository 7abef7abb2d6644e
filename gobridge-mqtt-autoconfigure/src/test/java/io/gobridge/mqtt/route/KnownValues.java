package io.gobridge.mqtt.route;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Values of payload types, as trees of maps, lists and scalars. A class is described by
 * its fields, so that nothing here depends on what Jackson takes for a property.
 */
public final class KnownValues {

	/** The symbols of {@link Unit}, and of other units that differ only in case. */
	private static final List<String> SYMBOLS = List.of("MW", "kWh", "mA", "s", "V", "mW", "MA", "S");

	private KnownValues() {
	}

	static Object random(ResolvableType type, Random random) {
		if (element(type) != null) {
			return Stream.generate(() -> random(element(type), random)).limit(random.nextInt(8) / 2).toList();
		}
		if (isObject(type)) {
			Map<String, Object> value = blank(type);
			// A text that a new instance already has is a constant, such as a type.
			fields(type).forEach((name, field) -> value.compute(name,
					(key, initial) -> (initial instanceof String) ? initial : random(field, random)));
			return value;
		}
		return switch (ClassUtils.resolvePrimitiveIfNecessary(type.toClass()).getSimpleName()) {
			case "Double" -> Double.valueOf(random.nextInt(-40, 400) / 4.0);
			case "Integer" -> Integer.valueOf(random.nextInt(100));
			case "Long" -> Long.valueOf(random.nextLong(2_000_000_000_000L));
			case "Boolean" -> Boolean.valueOf(random.nextInt(3) > 0);
			case "String" -> "hall-" + random.nextInt(10);
			case "Instant" -> Instant.ofEpochSecond(1_700_000_000L + random.nextInt(100_000_000));
			case "Mode" -> Mode.values()[random.nextInt(Mode.values().length)];
			case "Unit" -> SYMBOLS.get(random.nextInt(SYMBOLS.size()));
			default -> throw new IllegalArgumentException("No values of " + type);
		};
	}

	/** The tree of an object that a handler got. */
	static Object of(Object value) {
		return switch (value) {
			case null -> null;
			case Unit unit -> unit.symbol;
			case Object[] array -> of(Arrays.asList(array));
			case List<?> list -> list.stream().map(KnownValues::of).toList();
			case Object object when isObject(ResolvableType.forInstance(object)) -> {
				Map<String, Object> tree = new LinkedHashMap<>();
				declared(object.getClass())
					.forEach((field) -> tree.put(field.getName(), of(ReflectionUtils.getField(field, object))));
				yield tree;
			}
			default -> value;
		};
	}

	/** What the fields of a class hold if nothing fills them. */
	static Map<String, Object> blank(ResolvableType type) {
		Class<?> raw = type.toClass();
		Object instance = ClassUtils.hasConstructor(raw) ? BeanUtils.instantiateClass(raw) : null;
		Map<String, Object> blank = new LinkedHashMap<>();
		declared(raw).forEach((field) -> blank.put(field.getName(),
				(instance != null) ? of(ReflectionUtils.getField(field, instance)) : zero(field.getType())));
		return blank;
	}

	static Object zero(Class<?> type) {
		return Array.get(Array.newInstance(type, 1), 0);
	}

	static Map<String, ResolvableType> fields(ResolvableType type) {
		Map<String, ResolvableType> fields = new LinkedHashMap<>();
		declared(type.toClass()).forEach((field) -> fields.put(field.getName(), ResolvableType.forField(field)));
		return fields;
	}

	/** The type of the elements of a list or array, or else {@code null}. */
	static ResolvableType element(ResolvableType type) {
		return type.isArray() ? type.getComponentType() : (type.toClass() == List.class) ? type.getGeneric() : null;
	}

	static boolean isObject(ResolvableType type) {
		return element(type) == null && !BeanUtils.isSimpleValueType(type.toClass());
	}

	/** Shows a type with its fields, at any depth. */
	static String describe(ResolvableType type) {
		if (element(type) != null) {
			return (type.isArray() ? "%s[]" : "List<%s>").formatted(describe(element(type)));
		}
		String name = type.toClass().getSimpleName();
		return !isObject(type) ? name
				: declared(type.toClass()).stream()
					.map((field) -> (Modifier.isFinal(field.getModifiers()) ? "final " : "")
							+ describe(ResolvableType.forField(field)) + " " + field.getName())
					.collect(Collectors.joining(", ", name + "(", ")"));
	}

	private static List<Field> declared(Class<?> type) {
		List<Field> fields = new ArrayList<>();
		ReflectionUtils.doWithFields(type, fields::add, (field) -> !Modifier.isStatic(field.getModifiers()));
		fields.forEach(ReflectionUtils::makeAccessible);
		return fields;
	}

	public enum Mode {

		AUTO, MANUAL, OFF

	}

	public enum Unit {

		MW("MW"), KWH("kWh"), mA("mA"), s("s"), V("V");

		private final String symbol;

		Unit(String symbol) {
			this.symbol = symbol;
		}

	}

}
