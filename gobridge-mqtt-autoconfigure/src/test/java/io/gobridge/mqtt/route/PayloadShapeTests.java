package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.Message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * The rules for values hold wherever Jackson can find a value, and for every kind of
 * class.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class PayloadShapeTests {

	private static final String PLUG = "{'Time':'2026-07-01T07:17:52','ENERGY':{'Total':3.5}}";

	private static final String STRANGE = "{'s3cret':{'time':'2026-07-01T07:17:52'}}";

	private static final String NO_PROPERTY = "no member matches a property";

	private static final String NO_OFFSET = "a time has no offset";

	private static final String NOT_A_BOOLEAN = "a number other than 0 and 1";

	private static final Date UTC = Date.from(Instant.parse("2026-07-01T07:17:52Z"));

	@AutoClose
	private static PayloadApplication application;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	@ParameterizedTest
	@MethodSource("ambiguous")
	void anAmbiguousValueIsRefusedWithItsProperty(Class<?> type, String json, String problem) {
		String member = "{'value':" + json + "}";
		List<Shape> shapes = List.of(new Shape(ResolvableType.forClass(type), json, type.getSimpleName()),
				new Shape(of(Box.class, type), member, "'value'"), new Shape(of(Bean.class, type), member, "'value'"),
				new Shape(of(Maybe.class, type), member, "'value'"),
				new Shape(of(List.class, type), "[" + json + "]", "'[0]'"),
				new Shape(of(Keyed.class, type), "{'values':{'s3cret':[" + json + "]}}", "'values[...][0]'"),
				new Shape(of(Typed.class, type), "{'value':" + json + ",'type':'typed'}", "'value'"));
		for (Shape shape : shapes) {
			for (TestDelivery delivery : List.of(json(shape.json), cbor(shape.json))) {
				assertThatExceptionOfType(MqttConversionException.class)
					.as("%s as %s", shape.json, delivery.contentType())
					.isThrownBy(() -> application.read(shape.type.getType(), delivery))
					.withMessageContainingAll(shape.property, problem)
					.withMessageNotContainingAny("s3cret", " " + json.replace("'", "") + " ");
			}
		}
	}

	static Stream<Arguments> ambiguous() {
		return Stream.of(arguments(Date.class, "'2026-07-01T07:17:52'", NO_OFFSET),
				arguments(Date.class, "'2026-07-01 07:17:52'", NO_OFFSET),
				arguments(Timestamp.class, "'2026-07-01T07:17:52.000'", NO_OFFSET),
				arguments(Date.class, "'2026-07-01'", NO_OFFSET),
				arguments(Date.class, "'2026-02-30T11:00:00Z'", "ISO 8601"),
				arguments(Instant.class, "177235920000", "year 2286"), arguments(Boolean.class, "37", NOT_A_BOOLEAN),
				arguments(Boolean.class, "-1", NOT_A_BOOLEAN), arguments(Byte.class, "200", "does not fit a byte"),
				arguments(Boolean.class, "4294967296", NOT_A_BOOLEAN), arguments(Long.class, "21.5", "fraction"),
				arguments(BigInteger.class, "21.5", "fraction"), arguments(Double.class, "'70F'", "a unit"),
				arguments(Float.class, "1e39", "out of range"), arguments(Power.class, "2", "any constant"),
				arguments(Power.class, "'2'", "any constant"));
	}

	@ParameterizedTest
	@MethodSource
	void aValueInAnUnusualPlaceIsRefused(Type type, String payload, String property, String problem) {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> application.read(type, text(payload)))
			.withMessageContainingAll(property, problem)
			.withMessageNotContainingAny("s3cret", "2026");
	}

	static Stream<Arguments> aValueInAnUnusualPlaceIsRefused() {
		return Stream.of(arguments(boolean.class, "2", "boolean", NOT_A_BOOLEAN),
				arguments(Date.class, "2026-07-01T07:17:52", "Date", NO_OFFSET),
				arguments(Calendar.class, "'2026-07-01 07:17:52'\0", "Calendar", NO_OFFSET),
				arguments(Odd.class, "{'locks':[1,0,3]}", "locks[2]", NOT_A_BOOLEAN),
				arguments(Odd.class, "{'counts':[1,2.5]}", "counts[1]", "fraction"),
				arguments(Odd.class, "{'notes':{'2026-07-01T07:17:52':'s3cret'}}", "notes", NO_OFFSET),
				arguments(Odd.class, "{'count':[2.5]}", "count[0]", "fraction"),
				arguments(OptionalInt.class, "2.5", "OptionalInt", "fraction"),
				arguments(Unwrapping.class, "{'open':3,'name':'s3cret'}", "open", NOT_A_BOOLEAN),
				arguments(Sensor[].class, STRANGE, "[time, energy] in Sensor", "neither an array"),
				arguments(Sensor[].class, "{}", "Sensor[]", "empty object"),
				arguments(Air.class, "{'pm_2_5':3,'pm2-5':4}", "'pm25'", "@JsonProperty"),
				arguments(Air.class, "{'pm25':{'a':1}}", "'pm25'", "an object is not a valid"),
				arguments(Air.class, "{'pm25':'n/a'}", "'pm25'", "is not a valid"),
				arguments(Tree.class, "{'Next':".repeat(40) + "{}" + "}".repeat(40), "next", "exact names"));
	}

	@Test
	void aNameOfAnotherNumberIsLeftOutWithAWarning(CapturedOutput output) {
		String sent = "{'pm2_5':4,'pm1_0':2}";
		assertThat(warnings(output, () -> {
			for (TestDelivery delivery : List.of(json(sent), cbor(sent), text(sent + "\0"))) {
				assertThat(application.read(Air.class, delivery)).usingRecursiveComparison()
					.isEqualTo(application.read(Air.class, json("{'pm25':4}")));
			}
		})).hasSize(3).allMatch((warning) -> warning.contains("resembles Air.pm10"));
	}

	@ParameterizedTest
	@MethodSource
	void anInexactNameFillsEveryKindOfClass(Type type, String inexact, String exact, CapturedOutput output) {
		assertThat(warnings(output, () -> {
			Object expected = application.read(type, json(exact));
			for (TestDelivery delivery : List.of(json(inexact), cbor(inexact), text(inexact + "\0"))) {
				assertThat(application.read(type, delivery)).usingRecursiveComparison().isEqualTo(expected);
			}
		})).isEmpty();
	}

	static Stream<Arguments> anInexactNameFillsEveryKindOfClass() {
		String plug = PLUG.toLowerCase(Locale.ROOT).replace("01t07", "01T07");
		return Stream.of(arguments(Sensor.class, PLUG, plug), arguments(Tolerant.class, PLUG, plug),
				arguments(Bean.class, "{'Value':{'A':[{'value':1}]}}", "{'value':{'A':[{'value':1}]}}"),
				arguments(Built.class, "{'Name':'a'}", "{'name':'a'}"),
				arguments(Typed.class, "{'type':'typed','Value':1}", "{'type':'typed','value':1}"),
				arguments(Command.class, "{'Level':1,'type':'dim'}", "{'type':'dim','level':1}"),
				arguments(Command.class, "{'LEVEL':2,'type':'dim','level':1}", "{'type':'dim','level':1}"),
				arguments(Unwrapping.class, "{'Open':true,'NAME':'a'}", "{'open':true,'name':'a'}"),
				arguments(Sensor[].class, "[" + PLUG + "," + plug + "]", "[" + plug + "," + plug + "]"),
				arguments(Sensor[].class, PLUG, "[" + plug + "]"),
				arguments(Air.class, "{'pm2_5':4,'-pm10':1}", "{'pm25':4}"),
				arguments(Outer.class, "{'Part':{'raw_value':1}}", "{'part':{'rawValue':1}}"),
				arguments(Outer.class, "{'air':{'PM25':1,'PM10':2}}", "{'air':{'pm10':2}}"));
	}

	@ParameterizedTest
	@MethodSource
	void anObjectThatSetsNoPropertyIsLoggedOnce(Type type, String payload, String properties, CapturedOutput output) {
		for (TestDelivery delivery : List.of(json(payload), cbor(payload), text(payload + "\0"))) {
			assertThat(warnings(output, () -> application.readAll(type, delivery, delivery)))
				.singleElement(InstanceOfAssertFactories.STRING)
				.contains(NO_PROPERTY, properties)
				.doesNotContain("s3cret", "2026");
		}
	}

	static Stream<Arguments> anObjectThatSetsNoPropertyIsLoggedOnce() {
		return Stream.of(arguments(Sensor.class, STRANGE, "[time, energy] in Sensor"),
				arguments(Built.class, STRANGE, "[name] in Builder"),
				arguments(Command.class, "{'s3cret':1,'type':'dim'}", "[level] in Dim"),
				arguments(Sensor[].class, "[" + STRANGE + "]", "in Sensor"),
				arguments(Hidden.class, "{'kelvin':21.5}", "no setters in Hidden"));
	}

	@Test
	void anInnerClassGetsItsValue() throws Exception {
		assertThat(((Outer) application.read(Outer.class, json("{'part':{'RawValue':7}}"))).part.rawValue).isEqualTo(7);
	}

	@Test
	void aPatternOfDigitsAppliesToANumber() throws Exception {
		assertThat(application.read(Compact.class, json("{'day':20260301,'hour':2026070107,'at':1782890272000}")))
			.isEqualTo(new Compact(LocalDate.of(2026, 3, 1), Date.from(Instant.parse("2026-07-01T07:00:00Z")), UTC));
	}

	@Test
	void aWholeDecimalKeepsAllItsDigits() throws Exception {
		assertThat(application.read(long.class, json("9007199254740993.0"))).isEqualTo(9007199254740993L);
		assertThat((long[]) application.read(long[].class, json("[9007199254740993.0]")))
			.containsExactly(9007199254740993L);
	}

	@Test
	void aNamedZoneKeepsOffsetsAndUnknownConstantsKeepTheirCase() throws Exception {
		try (PayloadApplication own = new PayloadApplication(List.of(), "spring.jackson.time-zone=Europe/Berlin",
				"spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true")) {
			assertThat(own.read(OffsetDateTime.class, json("'2026-03-01T20:48:29-05:00'")))
				.hasToString("2026-03-01T20:48:29-05:00");
			assertThat(own.read(ResolvableType.forClassWithGenerics(Map.class, Power.class, Integer.class).getType(),
					json("{'on':1}")))
				.isEqualTo(Map.of(Power.ON, 1));
		}
	}

	@Test
	void everyKindOfParameterHasTheWarning(CapturedOutput output) {
		for (String method : List.of("plain", "optional", "message", "batch")) {
			MqttRouteHandler handler = application
				.route((route) -> (method.equals("batch") ? route.batchSize(2) : route).handler(this, method));
			assertThat(warnings(output, () -> {
				handler.handle(json("{'time':'2026-07-01T07:17:52'}"), new TestAcknowledgment());
				for (int i = 0; i < 50; i++) {
					handler.handle(json(STRANGE), new TestAcknowledgment());
				}
			})).singleElement(InstanceOfAssertFactories.STRING).contains(NO_PROPERTY);
		}
		assertThat(this.handled).filteredOn(new Sensor(null, null)::equals).hasSize(4 * 50);
	}

	@ParameterizedTest
	@MethodSource
	void aCleanPayloadCausesNoWarning(Type type, String payload, CapturedOutput output) {
		assertThat(warnings(output,
				() -> assertThat(application.readAll(type, json(payload), cbor(payload))).doesNotContainNull()))
			.isEmpty();
	}

	static Stream<Arguments> aCleanPayloadCausesNoWarning() {
		return Stream.of(arguments(Sensor.class, "{}"), arguments(Sensor.class, "{'time':null,'rssi':1}"),
				arguments(Sensor.class, "{'rssi':1,'energy':{},'lqi':[2]}"),
				arguments(Sensor.class, "{'a':1,'time':'2026-07-01T07:17:52','z':2}"), arguments(Map.class, PLUG),
				arguments(JsonNode.class, PLUG), arguments(Sensor[].class, "[]"),
				arguments(Sensor[].class, "[{},null]"), arguments(Map[].class, "[" + PLUG + "]"),
				arguments(Anything.class, PLUG), arguments(Delegating.class, PLUG), arguments(Signal.class, PLUG),
				arguments(Odd.class, "{'patterned':'01.07.2026 07:17'}"), arguments(Command.class, "{'type':'dim'}"),
				arguments(Command.class, "{'type':'stop','by':'me'}"),
				arguments(Command.class, "{'level':null,'type':'dim','by':'me'}"),
				arguments(Tolerant.class, "{'at':null,'by':'me'}"), arguments(Built.class, "{'name':null,'by':'me'}"),
				arguments(AnyCase.class, "{'TAGS':['a'],'by':'me'}"),
				arguments(Unwrapping.class, "{'open':null,'by':'me'}"),
				arguments(Boolean[].class, "[0,1,true,'false']"), arguments(boolean[].class, "[0,1]"),
				arguments(Byte[].class, "[-56,127,'-1']"), arguments(long[].class, "[1,2.0,'3']"),
				arguments(double[].class, "[1,2.5,'3.5','1e3','NaN','INF']"),
				arguments(Date[].class,
						"['2026-07-01T07:17:52Z','2026-07-01 07:17:52-07:00','2026-07-01T07:17:52.5+0200',"
								+ "'Wed, 01 Jul 2026 07:17:52 GMT',1772359200000,'1772359200000','']"),
				arguments(Odd.class, "{'zoned':'2026-07-01T07:17:52','offset':'20260701071752-0700'}"));
	}

	@Test
	void theRemediesWork(CapturedOutput output) {
		try (PayloadApplication advised = new PayloadApplication(List.of(),
				"spring.jackson.mapper.accept-case-insensitive-properties=true",
				"spring.jackson.time-zone=America/Los_Angeles")) {
			assertThat(warnings(output, () -> {
				assertThat(advised.read(Sensor.class, json(PLUG)))
					.isEqualTo(new Sensor(LocalDateTime.parse("2026-07-01T07:17:52"), new Energy(3.5)));
				assertThat(advised.read(Sensor.class, json("{'ENERGY':{},'by':'me'}")).toString()).contains("Energy");
				assertThat(advised.read(Date.class, json("'2026-07-01T00:17:52'"))).isEqualTo(UTC);
				assertThat(((Odd) application.read(Odd.class, json("{'zoned':'2026-07-01T00:17:52'}"))).zoned)
					.isEqualTo(UTC);
				assertThat(application.read(Bolt.class, json("2"))).isEqualTo(Bolt.CLOSED);
			})).isEmpty();
		}
	}

	@Test
	void repliesAreAnnouncedOnceForEachType(CapturedOutput output) {
		PayloadReader replies = new PayloadReader(new DefaultConversionService(), List.of(),
				new JsonPayloadFormat(JsonMapper.shared()));
		assertThat(warnings(output, () -> {
			for (Class<?> type : List.of(Sensor.class, Tolerant.class, Sensor.class)) {
				replies.read(json(STRANGE), type);
			}
		})).hasSize(2).allMatch((line) -> line.contains("An MQTT request"));
	}

	/** The warnings that an action logs. */
	static List<String> warnings(CapturedOutput output, ThrowingCallable action) {
		int before = output.getOut().length();
		assertThatCode(action).doesNotThrowAnyException();
		return output.getOut()
			.substring(before)
			.lines()
			.filter((line) -> line.contains("WARN"))
			.map((line) -> line.substring(line.indexOf("WARN")))
			.toList();
	}

	private static ResolvableType of(Class<?> type, Class<?> argument) {
		return ResolvableType.forClassWithGenerics(type, argument);
	}

	private static TestDelivery text(String payload) {
		return TestDelivery.of("dev/7/state", payload.replace('\'', '"'));
	}

	private static TestDelivery json(String payload) {
		return text(payload).withContentType("application/json");
	}

	private static TestDelivery cbor(String payload) {
		JsonNode tree = JsonMapper.shared().readTree(text(payload).payload());
		return TestDelivery.of("dev/7/state", CBORMapper.shared().writeValueAsBytes(tree))
			.withContentType("application/cbor");
	}

	void plain(Sensor sensor) {
		this.handled.add(sensor);
	}

	void optional(Optional<Sensor> sensor) {
		this.handled.add(sensor.get());
	}

	void message(Message<Sensor> sensor) {
		this.handled.add(sensor.getPayload());
	}

	void batch(List<Sensor> sensors) {
		this.handled.addAll(sensors);
	}

	private record Shape(ResolvableType type, String json, String property) {
	}

	record Box<T>(T value) {
	}

	static class Bean<T> {

		public T value;

	}

	record Maybe<T>(Optional<T> value) {
	}

	record Keyed<T>(Map<String, List<T>> values) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonTypeName("typed")
	record Typed<T>(T value) {
	}

	enum Power {

		ON, OFF, STANDBY

	}

	enum Bolt {

		CLOSED, OPEN;

		@JsonValue
		int code() {
			return ordinal() + 2;
		}

	}

	record Sensor(LocalDateTime time, Energy energy) {
	}

	record Energy(Double total) {
	}

	@JsonIgnoreProperties(ignoreUnknown = true)
	record Tolerant(@JsonAlias("at") LocalDateTime time) {
	}

	@JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
	static class AnyCase {

		public List<String> tags;

	}

	record Odd(boolean[] locks, int[] counts, Map<Date, String> notes, Count count,
			@JsonFormat(pattern = "dd.MM.yyyy HH:mm", timezone = "UTC") Date patterned,
			@JsonFormat(pattern = "yyyyMMddHHmmssZ") Date offset,
			@JsonFormat(timezone = "America/Los_Angeles") Date zoned) {
	}

	record Count(List<Integer> values) {

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Count {
		}

	}

	record Lock(Boolean open) {
	}

	record Unwrapping(String name, @JsonUnwrapped Lock lock) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonSubTypes({ @JsonSubTypes.Type(value = Dim.class, name = "dim"),
			@JsonSubTypes.Type(value = Stop.class, name = "stop") })
	interface Command {

	}

	record Dim(Integer level) implements Command {
	}

	record Stop() implements Command {
	}

	record Signal() {
	}

	static class Hidden {

		Double celsius;

	}

	static class Anything {

		public String name;

		@JsonAnySetter
		public Map<String, Object> others = new HashMap<>();

	}

	record Delegating(Map<String, Object> members) {

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Delegating {
		}

	}

	@JsonDeserialize(builder = Builder.class)
	record Built(String name) {
	}

	static class Builder {

		private String name;

		public Builder withName(String name) {
			this.name = name;
			return this;
		}

		public Built build() {
			return new Built(this.name);
		}

	}

	record Tree(Tree next) {
	}

	record Air(Double pm10, Double pm25) {
	}

	record Compact(@JsonFormat(pattern = "yyyyMMdd") LocalDate day,
			@JsonFormat(pattern = "yyyyMMddHH", timezone = "UTC") Date hour,
			@JsonFormat(pattern = "yyyyMMddHHmmss", timezone = "UTC") Date at) {
	}

	public static class Outer {

		public Part part;

		@JsonIgnoreProperties("PM25")
		public Air air;

		public class Part {

			public int rawValue;

		}

	}

}
