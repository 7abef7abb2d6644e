package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads random payloads of random types with a route and with the application's mapper.
 * Both must agree, unless the payload has one of the listed differences. The system
 * property {@code payloads.seed} chooses other payloads.
 */
class PlainJacksonComparisonTests {

	private static final String REFUSED = "refused";

	/** Stands for any reading that is not plain Jackson's. */
	private static final String OTHER = "other";

	private static final List<Class<?>> TYPES = List.of(String.class, Object.class, JsonNode.class, Boolean.class,
			Byte.class, Short.class, Integer.class, Long.class, BigInteger.class, Float.class, Double.class,
			BigDecimal.class, Number.class, Character.class, UUID.class, Carrier.Power.class, Instant.class,
			OffsetDateTime.class, Date.class, LocalDate.class, LocalTime.class, Duration.class, Room.class,
			RoomBean.class);

	private static final List<Class<?>> WHOLE = List.of(Byte.class, Short.class, Integer.class, Long.class,
			BigInteger.class);

	private static final List<Class<?>> POINTS = List.of(Instant.class, OffsetDateTime.class, Date.class);

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	private final long seed = Long.getLong("payloads.seed", 116);

	private final Random random = new Random(this.seed);

	@Test
	void aRouteDiffersFromPlainJacksonOnlyByItsRules() throws Exception {
		JsonMapper mapper = APPLICATION.bean(JsonMapper.class);
		Map<String, String> surprises = new TreeMap<>();
		Map<String, Integer> counts = new HashMap<>();
		for (int round = 0; round < 3000; round++) {
			Class<?> leaf = pick(TYPES);
			String value = value();
			Shape shape = shape(leaf);
			String json = shape.json().replace("$", value).replace('\'', '"');
			String plain = outcome(mapper, () -> mapper.readValue(json, mapper.constructType(shape.type())));
			String routed = outcome(mapper, () -> APPLICATION.convert(shape.type(), json));
			String difference = difference(leaf, value, plain);
			boolean expected = (difference == null) ? routed.equals(plain) : difference.equals(REFUSED)
					? routed.equals(REFUSED) : !routed.equals(REFUSED) && !routed.equals(plain);
			if (!expected) {
				surprises.putIfAbsent(leaf.getSimpleName() + " " + value.replaceAll("\\d", "0"),
						json + " is " + routed + ", and with plain Jackson " + plain);
			}
			counts.merge((difference != null) ? difference : plain.equals(REFUSED) ? "neither" : "both", 1,
					Integer::sum);
		}
		assertThat(surprises).as("seed %d", this.seed).isEmpty();
		assertThat(counts).containsOnlyKeys("both", "neither", REFUSED, OTHER);
		assertThat(counts.get("both")).isGreaterThan(600);
	}

	/** How the rules change plain Jackson's outcome, or {@code null} if they do not. */
	private static String difference(Class<?> type, String value, String plain) {
		String text = value.replace("'", "");
		if (text.matches("-?\\d+(\\.\\d+)?(e\\d+)?")) {
			return plain.equals(REFUSED) ? null : differenceOfNumber(type, new BigDecimal(text));
		}
		if (type == Date.class && text.matches("\\d{4}-\\d\\d-\\d\\d(T[\\d:]+)?")) {
			return REFUSED;
		}
		boolean read = (type == Carrier.Power.class && text.equals("off"))
				|| (type == Duration.class && text.equals("1.5s"))
				|| (type == OffsetDateTime.class && text.endsWith("-05:13"))
				|| ((type == Room.class || type == RoomBean.class) && text.contains("Room"));
		return read ? OTHER : null;
	}

	private static String differenceOfNumber(Class<?> type, BigDecimal number) {
		boolean fraction = number.stripTrailingZeros().scale() > 0;
		long whole = number.longValue();
		if (POINTS.contains(type)) {
			int digits = Long.toString(whole).length();
			int usual = (type == Date.class) ? 13 : 10;
			if (whole > 0 && List.of(10, 13, 16).contains(digits)) {
				return (digits != usual) ? OTHER : null;
			}
			return (whole > 0 && digits > usual) ? REFUSED : null;
		}
		boolean refused = type == Carrier.Power.class || (WHOLE.contains(type) && fraction)
				|| (type == Byte.class && whole > 127) || (type == Boolean.class && whole != 0 && whole != 1)
				|| (type == LocalDate.class && whole > LocalDate.of(2286, 12, 31).toEpochDay());
		return refused ? REFUSED : null;
	}

	private String value() {
		return switch (this.random.nextInt(8)) {
			case 0 -> Integer.toString(this.random.nextInt(4) - 1);
			case 1 -> Integer.toString(this.random.nextInt(400) - 100);
			case 2 -> this.random.nextInt(100) + pick(List.of(".0", ".5", ".25", "e2"));
			case 3 -> (1_500_000_000L + this.random.nextInt(400_000_000)) + "7".repeat(this.random.nextInt(7));
			case 4 -> "'" + this.random.nextInt(300) + "'";
			case 5 -> pick(List.of("'2026-03-01'", "'11:00:30'", "'2026-03-01T11:00:30'", "'2026-03-01T11:00:30-05:13'",
					"'PT5M'", "'1.5s'"));
			case 6 -> pick(List.of("true", "false", "null", "''", "'ON'", "'off'", "'x'", "'Küche'", "'true'",
					"'123e4567-e89b-12d3-a456-426614174000'"));
			default -> pick(List.of("{}", "[]", "{'room':'hall'}", "{'Room':'hall'}", "{'room':'hall','size':[1.5]}",
					"{'size':3}"));
		};
	}

	/** Wraps a type in up to two containers, and then in a record or class. */
	private Shape shape(Class<?> leaf) {
		ResolvableType type = ResolvableType.forClass(leaf);
		String json = "$";
		for (int depth = this.random.nextInt(3); depth > 0; depth--) {
			boolean list = this.random.nextBoolean();
			type = list ? ResolvableType.forClassWithGenerics(List.class, type)
					: ResolvableType.forClassWithGenerics(Map.class, ResolvableType.forClass(String.class), type);
			json = list ? "[" + json + "]" : "{'Key':" + json + "}";
		}
		Class<?> holder = this.random.nextBoolean() ? Carrier.InRecord.class : Holder.class;
		return new Shape(ResolvableType.forClassWithGenerics(holder, type).getType(),
				pick(List.of("{'level':$}", "{'unknown':[21.9],'level':$}", "{'level':$,'Level':{}}")).replace("$",
						json));
	}

	private <T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	private static String outcome(JsonMapper mapper, Callable<Object> read) throws Exception {
		Object value;
		try {
			value = read.call();
		}
		catch (MqttConversionException | JacksonException | DateTimeException ex) {
			return REFUSED;
		}
		return mapper.writeValueAsString(value);
	}

	private record Shape(Type type, String json) {
	}

	record Room(String room) {
	}

	static class RoomBean {

		public String room = "none";

	}

	static class Holder<T> {

		public T level;

	}

}
