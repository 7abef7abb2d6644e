package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.gobridge.mqtt.route.DeviceMessage.Habit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends known values to routes. The handler must get the known value or a refusal, and
 * neither extra members nor what plain Jackson reads rightly may cause a refusal.
 */
final class KnownValueComparison {

	static final long SEED = Long.getLong("payloads.seed", 1);

	private static final int CASES = Integer.getInteger("payloads.cases", 4000);

	private final PayloadApplication application;

	/** The failures, by the kind of value and the fewest habits that cause it. */
	private final Map<String, List<String>> failures = new TreeMap<>();

	private final Map<String, Integer> counts = new TreeMap<>();

	KnownValueComparison(PayloadApplication application) {
		this.application = application;
	}

	void check(List<Class<?>> classes) throws Exception {
		Random random = new Random(SEED);
		for (int round = 0; round < CASES; round++) {
			Case sent = Case.random(classes, random);
			Outcome outcome = run(sent);
			if (outcome.fault() != null) {
				report(sent, outcome);
			}
			else {
				count(sent, outcome);
			}
		}
		System.out.println("Outcomes of seed " + SEED + ": " + this.counts);
		assertThat(shortestFailures()).as("failures of seed %d", SEED).isEmpty();
		checkCounts();
	}

	private void count(Case sent, Outcome outcome) {
		List<Object> traits = new ArrayList<>(outcome.message().shown);
		traits.addAll(List.of("all", sent.cbor() ? "CBOR" : "JSON", sent.batch() ? "batch" : "single"));
		String result = outcome.routed().refused() ? "refused" : outcome.isRight(outcome.plain()) ? "read" : "gained";
		traits.forEach((trait) -> this.counts.merge(trait + " " + result, 1, Integer::sum));
	}

	/**
	 * A route that refuses too much has no failures, so it must also read enough, and
	 * gain enough messages that plain Jackson does not read.
	 */
	private void checkCounts() {
		Map<String, Integer> perThousand = Map.of("all read", 250, "CBOR read", 50, "batch read", 50, "EXTRAS read", 30,
				"PARTIAL read", 20, "OTHER_MEANING read", 20, "SPELLING gained", 30, "NOTATION gained", 10,
				"NO_BRACKETS gained", 5, "ENVELOPE refused", 30);
		perThousand.forEach((outcome, least) -> assertThat(this.counts.getOrDefault(outcome, 0))
			.as("%s in %s", outcome, this.counts)
			.isGreaterThanOrEqualTo(least * CASES / 1000));
	}

	private Outcome run(Case sent) throws Exception {
		DeviceMessage message = sent.message();
		Outcome outcome = new Outcome(message, route(sent, message), plain(sent, message), null);
		if (!outcome.routed().refused()) {
			return outcome.isRight(outcome.routed()) ? outcome : outcome.with("wrong value");
		}
		if (message.mayBeRefused) {
			return outcome;
		}
		if (outcome.isRight(outcome.plain())) {
			return outcome.with("refused, although plain Jackson is right");
		}
		boolean readWithout = sent.habits().contains(Habit.EXTRAS)
				&& !route(sent, sent.without(Habit.EXTRAS).message()).refused();
		return readWithout ? outcome.with("refused for its extra members") : outcome;
	}

	private Reading route(Case sent, DeviceMessage message) throws Exception {
		TestDelivery delivery = TestDelivery.of("dev/7/state", mapper(sent).writeValueAsBytes(message.payload))
			.withContentType(sent.cbor() ? "application/cbor" : null);
		Class<?> raw = sent.type().toClass();
		try {
			return Reading.of(!sent.batch() ? this.application.convert(sent.type().getType(), delivery)
					: this.application.call(List.of(Carrier.BATCH, raw), delivery, (route, sink) -> route
						.batchHandler(raw, (values, contexts) -> sink.accept(values.getFirst()))));
		}
		catch (MqttConversionException ex) {
			return new Reading(true, ex.getMessage());
		}
	}

	private Reading plain(Case sent, DeviceMessage message) {
		ObjectMapper mapper = mapper(sent);
		try {
			return Reading.of(mapper.readValue(mapper.writeValueAsBytes(message.payload),
					mapper.constructType(sent.type().getType())));
		}
		catch (JacksonException ex) {
			return new Reading(true, "refused");
		}
	}

	private ObjectMapper mapper(Case sent) {
		return sent.cbor() ? this.application.bean(CBORMapper.class) : this.application.bean(JsonMapper.class);
	}

	/** Drops each habit that the failure does not need. */
	private void report(Case sent, Outcome outcome) throws Exception {
		for (Habit habit : sent.habits()) {
			Outcome simpler = run(sent.without(habit));
			if (outcome.fault().equals(simpler.fault())) {
				report(sent.without(habit), simpler);
				return;
			}
		}
		DeviceMessage message = outcome.message();
		String place = outcome.routed().refused() ? ""
				: message.inexpressible ? " of zeros" : " for " + difference(message.meaning, outcome.routed().value());
		this.failures.computeIfAbsent(outcome.fault() + place + " " + sent.habits(), (kind) -> new ArrayList<>())
			.add("%n  %s%s%s%n    for %s%n    means %s%n    route: %s%n    plain Jackson: %s".formatted(
					JsonMapper.shared().writeValueAsString(message.payload), sent.cbor() ? " as CBOR" : "",
					sent.batch() ? " in a batch" : "", KnownValues.describe(sent.type()),
					message.inexpressible ? "no reading" : message.meaning, outcome.routed().value(),
					outcome.plain().value()));
	}

	/** Names the kind of the first value that differs. */
	private static String difference(Object known, Object read) {
		if (known instanceof Map<?, ?> object && read instanceof Map<?, ?> other) {
			return difference(new ArrayList<>(object.values()), new ArrayList<>(other.values()));
		}
		if (known instanceof List<?> list && read instanceof List<?> other && list.size() == other.size()) {
			int index = Arrays.mismatch(list.toArray(), other.toArray());
			return difference(list.get(index), other.get(index));
		}
		return switch (known) {
			case null -> "a missing property";
			case Number _ -> "a number";
			case Boolean _ -> "a boolean";
			case List<?> _ -> "a list";
			case Map<?, ?> _ -> "an object";
			default -> "a text";
		};
	}

	private List<String> shortestFailures() {
		List<String> shortest = new ArrayList<>();
		this.failures.forEach((kind,
				cases) -> shortest.add(cases.stream()
					.sorted(Comparator.comparing(String::length))
					.limit(Integer.getInteger("payloads.shown", 2))
					.collect(Collectors.joining("", "%n%s, %d times:".formatted(kind, cases.size()), ""))));
		return shortest;
	}

	private record Case(ResolvableType type, long seed, Set<Habit> habits, boolean cbor, boolean batch) {

		static Case random(List<Class<?>> classes, Random random) {
			Class<?> payload = classes.get(random.nextInt(classes.size()));
			boolean batch = random.nextInt(4) == 0;
			// A batch handler takes a class, so its lists are arrays.
			ResolvableType type = random.nextBoolean() ? ResolvableType.forClass(payload)
					: batch ? ResolvableType.forClass(payload.arrayType())
							: ResolvableType.forClassWithGenerics(List.class, payload);
			Set<Habit> habits = EnumSet.allOf(Habit.class);
			habits.removeIf((habit) -> random.nextInt(3) > 0);
			return new Case(type, random.nextLong(), habits, random.nextInt(3) == 0, batch);
		}

		DeviceMessage message() {
			return new DeviceMessage(this.type, this.seed, this.habits);
		}

		Case without(Habit habit) {
			Set<Habit> fewer = EnumSet.copyOf(this.habits);
			fewer.remove(habit);
			return new Case(this.type, this.seed, fewer, this.cbor, this.batch);
		}

	}

	/** The tree of a value, or the text of a refusal. */
	private record Reading(boolean refused, Object value) {

		static Reading of(Object value) {
			return new Reading(false, KnownValues.of(value));
		}

	}

	private record Outcome(DeviceMessage message, Reading routed, Reading plain, String fault) {

		boolean isRight(Reading reading) {
			return !reading.refused() && !this.message.inexpressible && this.message.meaning.equals(reading.value());
		}

		Outcome with(String fault) {
			return new Outcome(this.message, this.routed, this.plain, fault);
		}

	}

}
