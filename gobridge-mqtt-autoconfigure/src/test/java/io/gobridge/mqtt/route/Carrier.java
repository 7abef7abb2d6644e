package io.gobridge.mqtt.route;

import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.core.ResolvableType;
import org.springframework.util.StringUtils;

/** A place where a message can carry a value, so that a rule can be tested in each. */
enum Carrier {

	RECORD, SETTERS, BATCH, CBOR, LIST, ARRAY, MAP, SUBTYPE, MAP_KEY, BARE, TOPIC_VARIABLE, USER_PROPERTY;

	/** The places where a value has a type of JSON or CBOR. */
	static final Set<Carrier> MEMBERS = EnumSet.range(RECORD, SUBTYPE);

	/** The places where a value is text. */
	static final Set<Carrier> TEXTS = EnumSet.range(BARE, USER_PROPERTY);

	private static final String TOPIC = "dev/7/state";

	/**
	 * Sends a value, and returns what the handler gets. The value is JSON with single
	 * quotes, which it loses in a place for text.
	 */
	Object read(PayloadApplication application, Class<?> type, String value) throws Exception {
		String text = value.replace("'", "");
		String member = "{'level':" + value + "}";
		return switch (this) {
			case RECORD -> ((InRecord<?>) application.convert(generic(InRecord.class, type), member)).level();
			case SETTERS -> ((WithSetter<?>) application.convert(generic(WithSetter.class, type), member)).value;
			case BATCH -> component(type).getAccessor()
				.invoke(batch(application, Values.class, "{'" + name(type) + "':" + value + "}"));
			case CBOR -> ((InRecord<?>) application.convert(generic(InRecord.class, type), cbor(member))).level();
			case LIST ->
				((InList<?>) application.convert(generic(InList.class, type), "{'rows':[" + member + "]}")).rows()
					.get(0)
					.level();
			case ARRAY -> ((Object[]) ((InRecord<?>) application.convert(generic(InRecord.class, type.arrayType()),
					"{'level':[" + value + "]}"))
				.level())[0];
			case MAP ->
				((InMap<?>) application.convert(generic(InMap.class, type), "{'level':{'a':[" + value + "]}}")).level()
					.get("a")
					.get(0);
			// The type comes last, so that Jackson has to buffer the value.
			case SUBTYPE -> component(type).getAccessor()
				.invoke(((Measured) application.convert(Event.class,
						"{'values':{'" + name(type) + "':" + value + "},'kind':'measured'}"))
					.values());
			case MAP_KEY ->
				((InKey<?>) application.convert(generic(InKey.class, type), "{'level':{'" + text + "':true}}")).level()
					.keySet()
					.iterator()
					.next();
			case BARE -> application.convert(type, text);
			case TOPIC_VARIABLE -> application.call(List.of(this, type), TestDelivery.of("dev/" + text + "/state", "x"),
					(route, sink) -> route.handler(String.class,
							(payload, context) -> sink.accept(context.topicVariable("id", type))));
			case USER_PROPERTY -> application.call(List.of(this, type), TestDelivery.of(TOPIC, "x").with("level", text),
					(route, sink) -> route.handler(new UserPropertyHandlers(sink),
							"read" + StringUtils.capitalize(component(type).getName())));
		};
	}

	/** What a refusal calls this place. */
	String name(Class<?> type) {
		return switch (this) {
			case BATCH, SUBTYPE -> component(type).getName();
			case BARE -> type.getSimpleName();
			case TOPIC_VARIABLE -> "'id'";
			default -> "level";
		};
	}

	static Object batch(PayloadApplication application, Class<?> type, String json) throws Exception {
		return application.call(List.of(BATCH, type), TestDelivery.of(TOPIC, json.replace('\'', '"')),
				(route, sink) -> route.batchHandler(type, (values, contexts) -> sink.accept(values.get(0))));
	}

	static TestDelivery cbor(String json) {
		JsonNode tree = JsonMapper.shared().readTree(json.replace('\'', '"'));
		return TestDelivery.of(TOPIC, CBORMapper.shared().writeValueAsBytes(tree)).withContentType("application/cbor");
	}

	static Type generic(Class<?> type, Class<?>... arguments) {
		return ResolvableType.forClassWithGenerics(type, arguments).getType();
	}

	/** Finds one of the types that all places can carry by its simple name. */
	static Class<?> type(String name) {
		return Stream.of(Values.class.getRecordComponents())
			.map(RecordComponent::getType)
			.filter((type) -> type.getSimpleName().equals(name))
			.findFirst()
			.orElseThrow();
	}

	/** Shows a value in a way that does not depend on the JVM's zone. */
	static String show(Object value) {
		if (value instanceof Date date && !(value instanceof java.sql.Date)) {
			return date.toInstant().toString();
		}
		return (value instanceof byte[] bytes) ? HexFormat.of().formatHex(bytes) : String.valueOf(value);
	}

	private static RecordComponent component(Class<?> type) {
		return Stream.of(Values.class.getRecordComponents())
			.filter((component) -> component.getType() == type)
			.findFirst()
			.orElseThrow();
	}

	enum Power {

		ON, OFF

	}

	record InRecord<T>(T level) {
	}

	record InList<T>(List<InRecord<T>> rows) {
	}

	record InMap<T>(Map<String, List<T>> level) {
	}

	record InKey<T>(Map<T, Boolean> level) {
	}

	static class WithSetter<T> {

		private T value;

		public void setLevel(T level) {
			this.value = level;
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
	@JsonSubTypes(@JsonSubTypes.Type(name = "measured", value = Measured.class))
	interface Event {

	}

	record Measured(Values values) implements Event {
	}

	record Values(Instant instant, OffsetDateTime offsetTime, ZonedDateTime zonedTime, Date date, Timestamp timestamp,
			LocalDate localDate, LocalDateTime localDateTime, Duration duration, Power power, Long longValue,
			Integer intValue, BigInteger bigValue, Byte byteValue, Boolean flag, Double doubleValue, Float floatValue,
			byte[] bytes) {
	}

	/** One method for each component of {@code Values} that can be text. */
	record UserPropertyHandlers(Consumer<Object> sink) {

		void readInstant(@UserProperty Instant level) {
			this.sink.accept(level);
		}

		void readOffsetTime(@UserProperty OffsetDateTime level) {
			this.sink.accept(level);
		}

		void readZonedTime(@UserProperty ZonedDateTime level) {
			this.sink.accept(level);
		}

		void readDate(@UserProperty Date level) {
			this.sink.accept(level);
		}

		void readTimestamp(@UserProperty Timestamp level) {
			this.sink.accept(level);
		}

		void readLocalDate(@UserProperty LocalDate level) {
			this.sink.accept(level);
		}

		void readLocalDateTime(@UserProperty LocalDateTime level) {
			this.sink.accept(level);
		}

		void readDuration(@UserProperty Duration level) {
			this.sink.accept(level);
		}

		void readPower(@UserProperty Power level) {
			this.sink.accept(level);
		}

		void readLongValue(@UserProperty Long level) {
			this.sink.accept(level);
		}

		void readIntValue(@UserProperty Integer level) {
			this.sink.accept(level);
		}

		void readBigValue(@UserProperty BigInteger level) {
			this.sink.accept(level);
		}

		void readByteValue(@UserProperty Byte level) {
			this.sink.accept(level);
		}

		void readFlag(@UserProperty Boolean level) {
			this.sink.accept(level);
		}

		void readDoubleValue(@UserProperty Double level) {
			this.sink.accept(level);
		}

		void readFloatValue(@UserProperty Float level) {
			this.sink.accept(level);
		}

	}

}
