package io.gobridge.mqtt.route;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import org.springframework.core.ResolvableType;
import org.springframework.util.StringUtils;

/** A random known value, as a device with some habits writes it. */
final class DeviceMessage {

	private static final List<Map.Entry<String, Object>> EXTRAS = List.of(Map.entry("linkquality", 87),
			Map.entry("firmware", "1.4.2"), Map.entry("update_available", false), Map.entry("_id", "a7"),
			Map.entry("Wifi", Map.of("RSSI", -61)), Map.entry("previous", Map.of("celsius", 3)),
			Map.entry("neighbors", List.of(Map.of("lqi", 3))), Map.entry("channels", List.of(1, 2)),
			Map.entry("groups", List.of()));

	/** The value that the handler must get, unless the message is refused. */
	final Object meaning;

	/** What is sent, as a tree of maps, lists and scalars. */
	final Object payload;

	/** The habits that have changed this message. */
	final Set<Habit> shown = EnumSet.noneOf(Habit.class);

	/** Whether a refusal is right, whatever plain Jackson reads. */
	boolean mayBeRefused;

	/** Whether its class could only show the message as a reading of zeros. */
	boolean inexpressible;

	/** A habit has its own dice, so that the others write the same without it. */
	private final Map<Habit, Random> dice = new EnumMap<>(Habit.class);

	/** For each object that is sent, the names of the members that carry a property. */
	private final Map<Object, Set<String>> carrying = new IdentityHashMap<>();

	private final Set<Habit> habits;

	DeviceMessage(ResolvableType type, long seed, Set<Habit> habits) {
		this.habits = habits;
		Random random = new Random(seed);
		for (Habit habit : Habit.values()) {
			this.dice.put(habit, new Random(random.nextLong()));
		}
		this.meaning = KnownValues.random(type, random);
		this.payload = KnownValues.isObject(type) ? root(type, members(this.meaning)) : write(type, this.meaning);
		this.mayBeRefused |= this.shown.contains(Habit.ENVELOPE);
	}

	/**
	 * An object of which no member matches is handled, if the handler can see that it is
	 * empty. That holds for an envelope around one object too.
	 */
	private Object root(ResolvableType type, Map<String, Object> value) {
		Map<String, Object> blank = KnownValues.blank(type);
		Map<String, Object> sent = object(type, value);
		boolean matches = !carriesNothing(sent);
		if (shows(Habit.ENVELOPE, 1)) {
			sent = Map.of(pick(Habit.ENVELOPE, "data", "payload"), sent);
			value.putAll(blank);
			matches = false;
		}
		if (!matches && !sent.isEmpty()) {
			List<Boolean> zeros = new ArrayList<>();
			KnownValues.fields(type)
				.forEach((name, field) -> zeros
					.add(field.toClass().isPrimitive() && blank.get(name).equals(KnownValues.zero(field.toClass()))));
			this.mayBeRefused |= zeros.contains(true);
			this.inexpressible = !zeros.contains(false);
		}
		return sent;
	}

	private Object write(ResolvableType type, Object value) {
		if (value instanceof List<?> list) {
			return list(KnownValues.element(type), list);
		}
		if (value instanceof Map) {
			return object(type, members(value));
		}
		return switch (value) {
			case Instant time -> shows(Habit.NOTATION, 2)
					? pick(Habit.NOTATION, time.getEpochSecond(), time.toEpochMilli()) : time.toString();
			case Enum<?> constant when isCoded() -> constant.ordinal();
			case Boolean flag when isCoded() -> flag ? "ON" : "OFF";
			case Enum<?> constant ->
				shows(Habit.NOTATION, 2) ? constant.name().toLowerCase(Locale.ROOT) : constant.name();
			case Boolean flag when shows(Habit.NOTATION, 2) -> pick(Habit.NOTATION, flag.toString(), flag ? 1 : 0);
			case Number number when shows(Habit.NOTATION, 2) ->
				pick(Habit.NOTATION, number.toString(), number.doubleValue());
			default -> value;
		};
	}

	private boolean isCoded() {
		boolean coded = shows(Habit.CODES, 8);
		this.mayBeRefused |= coded;
		return coded;
	}

	private Object list(ResolvableType element, List<?> values) {
		List<Object> sent = values.stream().map((value) -> write(element, value)).toList();
		if (!KnownValues.isObject(element) || sent.isEmpty()) {
			return (sent.size() == 1 && isCoded()) ? sent.getFirst() : sent;
		}
		if (sent.size() == 1 && shows(Habit.NO_BRACKETS, 1)) {
			// With a further object or array, one sample looks like an envelope.
			this.mayBeRefused |= !strangers(sent.getFirst()).stream().allMatch(DeviceMessage::isScalar);
			return sent.getFirst();
		}
		return shows(Habit.ENVELOPE, 1) ? envelope(sent) : sent;
	}

	/** The envelope repeats some of the first sample's members, such as its time. */
	private Map<String, Object> envelope(List<Object> samples) {
		Map<String, Object> envelope = new LinkedHashMap<>(members(samples.getFirst()));
		envelope.values().removeIf((value) -> !isScalar(value) || pick(Habit.ENVELOPE, true, false));
		int header = envelope.size();
		switch (this.dice.get(Habit.ENVELOPE).nextInt(4)) {
			case 0 -> samples.forEach((sample) -> envelope.put("sensor" + envelope.size(), sample));
			case 1 -> members(samples.getFirst()).forEach((name, value) -> {
				if (isScalar(value) && this.carrying.get(samples.getFirst()).contains(name)) {
					envelope.putIfAbsent(name, samples.stream().map((sample) -> members(sample).get(name)).toList());
				}
			});
			default -> envelope.put(pick(Habit.ENVELOPE, "readings", "data"), samples);
		}
		if (envelope.size() == header) {
			envelope.put("readings", samples);
		}
		return envelope;
	}

	/** Resets the properties of the value that the device leaves out. */
	private Map<String, Object> object(ResolvableType type, Map<String, Object> value) {
		List<Map.Entry<String, Object>> members = new ArrayList<>();
		Set<String> carrying = new HashSet<>();
		Map<String, Object> blank = KnownValues.blank(type);
		KnownValues.fields(type).forEach((name, field) -> {
			boolean omitted = shows(Habit.PARTIAL, 2);
			String member = name;
			if (omitted) {
				value.put(name, blank.get(name));
			}
			else {
				Object written = write(field, value.get(name));
				// Under an inexact name, an object without properties could mean
				// anything.
				if (name.length() > 2 && !carriesNothing(written) && shows(Habit.SPELLING, 2)) {
					member = respell(name, Habit.SPELLING);
				}
				members.add(Map.entry(member, written));
				// A constant, such as a type, is no reading.
				if (!(blank.get(name) instanceof String)) {
					carrying.add(member);
				}
			}
			if (shows(Habit.OTHER_MEANING, 3)) {
				Map.Entry<String, Object> other = lookalike(name, field);
				if (!other.getKey().equals(member)) {
					members.add(pick(Habit.OTHER_MEANING, 0, members.size()), other);
					// A primitive cannot show that it is missing.
					this.mayBeRefused |= (omitted || !member.equals(name)) && field.toClass().isPrimitive();
				}
			}
		});
		for (Map.Entry<String, Object> extra : EXTRAS) {
			if (shows(Habit.EXTRAS, 6)) {
				members.add(this.dice.get(Habit.EXTRAS).nextInt(members.size() + 1), extra);
			}
		}
		Map<String, Object> sent = new LinkedHashMap<>();
		members.forEach((member) -> sent.put(member.getKey(), member.getValue()));
		this.carrying.put(sent, carrying);
		return sent;
	}

	private boolean carriesNothing(Object sent) {
		return Set.of().equals(this.carrying.get(sent));
	}

	/** The values of an object's members that carry no property. */
	private List<Object> strangers(Object sent) {
		return members(sent).entrySet()
			.stream()
			.filter((member) -> !this.carrying.get(sent).contains(member.getKey()))
			.map(Map.Entry::getValue)
			.toList();
	}

	/**
	 * A member that resembles a property, and whose name or value shows that it is none.
	 */
	private Map.Entry<String, Object> lookalike(String name, ResolvableType type) {
		Habit habit = Habit.OTHER_MEANING;
		// Any value may be meant for a list of strings.
		if (name.length() <= 2 || type.resolveGeneric() == String.class || pick(habit, true, false, false, false)) {
			String other = (name.length() == 1) ? name.toUpperCase(Locale.ROOT)
					: name.matches(".*\\d\\d") ? name.replaceFirst("\\d$", "_$0") : "_" + name;
			return Map.entry(other, 7);
		}
		Object simple = (type.toClass().isEnum() || type.toClass().getSimpleName().equalsIgnoreCase("boolean")) ? 21.5
				: "ON";
		boolean scalar = KnownValues.element(type) == null && !KnownValues.isObject(type);
		Object structure = pick(habit, Map.of("state", "idle"), List.of("low", "high"));
		return Map.entry(respell(name, habit), (type.toClass() == String.class) ? structure
				: scalar ? pick(habit, simple, simple, structure) : simple);
	}

	private String respell(String name, Habit habit) {
		String snake = name.replaceAll("(?<=[a-z])(?=[A-Z0-9])", "_").toLowerCase(Locale.ROOT);
		String spelled = pick(habit, snake, snake.replace('_', '-'), snake.toUpperCase(Locale.ROOT),
				name.toLowerCase(Locale.ROOT), name.toUpperCase(Locale.ROOT), name);
		return spelled.equals(name) ? StringUtils.capitalize(name) : spelled;
	}

	/** Whether the device has a habit, and shows it here: once in so many times. */
	private boolean shows(Habit habit, int times) {
		boolean shows = this.habits.contains(habit) && this.dice.get(habit).nextInt(times) == 0;
		if (shows) {
			this.shown.add(habit);
		}
		return shows;
	}

	@SafeVarargs
	private <T> T pick(Habit habit, T... choices) {
		return choices[this.dice.get(habit).nextInt(choices.length)];
	}

	private static boolean isScalar(Object value) {
		return !(value instanceof Map || value instanceof List);
	}

	@SuppressWarnings("unchecked")
	private static Map<String, Object> members(Object object) {
		return (Map<String, Object>) object;
	}

	enum Habit {

		/** Other letter case and separators in names. */
		SPELLING,

		/** Numbers as text, times as numbers, and constants in small letters. */
		NOTATION,

		/** Only the properties that have changed. */
		PARTIAL,

		/** Members that have nothing to do with the class. */
		EXTRAS,

		/** Members whose names resemble a property's, beside it or in its place. */
		OTHER_MEANING,

		/** An object around the samples, which it may hold by sensor or in columns. */
		ENVELOPE,

		/** One sample in place of a list. */
		NO_BRACKETS,

		/** Words for flags, positions for constants, and one value in place of a list. */
		CODES

	}

}
