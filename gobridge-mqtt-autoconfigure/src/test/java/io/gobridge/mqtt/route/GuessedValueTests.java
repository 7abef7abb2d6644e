package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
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
import org.assertj.core.api.Assertions;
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
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests guessed values: payload values that convert, but perhaps not as the publisher
 * meant, such as 21.5 read as a {@code long}. The handler still gets the value, and one
 * warning names the property.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class GuessedValueTests {

	private static final String CASE_KEY = "spring.jackson.mapper.accept-case-insensitive-properties=true";

	private static final String PLUG = "{'Time':'2026-07-01T07:17:52','ENERGY':{'Total':3.5}}";

	private static final String NO_PROPERTY = "had members but set no property";

	private static final String NO_OFFSET = "a time without an offset was read as UTC";

	private static final String NOT_A_BOOLEAN = "a number other than 0 and 1";

	private static final Date UTC = Date.from(Instant.parse("2026-07-01T07:17:52Z"));

	@AutoClose
	private static PayloadApplication application;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	/** Each kind of guess, in each kind of payload, as JSON and as CBOR. */
	@ParameterizedTest
	@MethodSource("guesses")
	void aGuessIsAnnouncedOnceWithItsProperty(Class<?> type, String json, Object value, String problem,
			CapturedOutput output) {
		String name = type.getSimpleName();
		String member = "{'value':" + json + "}";
		List<Shape> shapes = List.of(new Shape(ResolvableType.forClass(type), json, name, (bare) -> bare),
				new Shape(of(Box.class, type), member, "Box.value", (box) -> ((Box<?>) box).value),
				new Shape(of(Bean.class, type), member, "Bean.value", (bean) -> ((Bean<?>) bean).value),
				new Shape(of(Maybe.class, type), member, "Maybe.value", (maybe) -> ((Maybe<?>) maybe).value.get()),
				new Shape(of(List.class, type), "[" + json + "]", "List<" + name + ">",
						(list) -> ((List<?>) list).get(0)),
				new Shape(of(Keyed.class, type), "{'values':{'s3cret':[" + json + "]}}", "Keyed.values",
						(keyed) -> ((Keyed<?>) keyed).values.get("s3cret").get(0)),
				new Shape(of(Typed.class, type), "{'value':" + json + ",'type':'typed'}", "Typed.value",
						(typed) -> ((Typed<?>) typed).value));
		for (Shape shape : shapes) {
			for (TestDelivery delivery : List.of(json(shape.json), cbor(shape.json))) {
				List<String> lines = warnings(output,
						() -> assertThat(application.readAll(shape.type.getType(), delivery, delivery)).map(shape.value)
							.containsExactly(value, value));
				assertThat(lines).as("%s as %s", shape.json, delivery.contentType())
					.singleElement(InstanceOfAssertFactories.STRING)
					.contains("For " + shape.property + " in the payload", problem, "runbooks.md#guessed-value")
					.doesNotContain("s3cret", " " + json.replace("'", "") + " ");
			}
		}
	}

	static Stream<Arguments> guesses() {
		return Stream.of(arguments(Date.class, "'2026-07-01T07:17:52'", UTC, NO_OFFSET),
				arguments(Date.class, "'2026-07-01 07:17:52'", UTC, NO_OFFSET),
				arguments(Timestamp.class, "'2026-07-01T07:17:52.000'", new Timestamp(UTC.getTime()), NO_OFFSET),
				arguments(Date.class, "'2026-07-01'", Date.from(Instant.parse("2026-07-01T00:00:00Z")), NO_OFFSET),
				arguments(Date.class, "1772359200", new Date(1772359200), "early in 1970"),
				arguments(Instant.class, "1772359200000", Instant.ofEpochSecond(1772359200000L), "the year 9999"),
				arguments(Boolean.class, "37", true, NOT_A_BOOLEAN),
				arguments(Boolean.class, "-1", true, NOT_A_BOOLEAN),
				arguments(Byte.class, "200", (byte) -56, "a negative byte"),
				arguments(Boolean.class, "4294967296", true, NOT_A_BOOLEAN),
				arguments(Long.class, "21.5", 21L, "the fraction was cut off"),
				arguments(BigInteger.class, "21.5", BigInteger.valueOf(21), "the fraction was cut off"),
				arguments(Power.class, "2", Power.STANDBY, "the position of a constant"),
				arguments(Power.class, "'2'", Power.STANDBY, "the position of a constant"));
	}

	@ParameterizedTest
	@MethodSource
	void aGuessInAnUnusualPlaceIsAnnounced(Type type, String payload, String property, String problem,
			CapturedOutput output) {
		assertThat(warnings(output, () -> application.read(type, text(payload))))
			.singleElement(InstanceOfAssertFactories.STRING)
			.contains("For " + property + " in the payload", problem)
			.doesNotContain("s3cret", "2026");
	}

	static Stream<Arguments> aGuessInAnUnusualPlaceIsAnnounced() {
		return Stream.of(arguments(boolean.class, "2", "boolean", NOT_A_BOOLEAN),
				arguments(Date.class, "2026-07-01T07:17:52", "Date", NO_OFFSET),
				arguments(Calendar.class, "'2026-07-01 07:17:52'\0", "Calendar", NO_OFFSET),
				arguments(Odd.class, "{'locks':[1,0,3]}", "Odd.locks", NOT_A_BOOLEAN),
				arguments(Odd.class, "{'counts':[1,2.5]}", "Odd.counts", "fraction"),
				arguments(Odd.class, "{'notes':{'2026-07-01T07:17:52':'s3cret'}}", "Odd.notes", NO_OFFSET),
				arguments(Odd.class, "{'patterned':'01.07.2026 07:17'}", "Odd.patterned", NO_OFFSET),
				arguments(Odd.class, "{'count':[2.5]}", "Count", "fraction"),
				arguments(OptionalInt.class, "2.5", "OptionalInt", "fraction"),
				arguments(Unwrapping.class, "{'open':3,'name':'s3cret'}", "Lock.open", NOT_A_BOOLEAN));
	}

	@ParameterizedTest
	@MethodSource
	void anObjectThatSetsNoPropertyIsAnnounced(Type type, String payload, String name, String remedy,
			CapturedOutput output) {
		for (TestDelivery delivery : List.of(json(payload), cbor(payload), text(payload + "\0"))) {
			assertThat(warnings(output, () -> application.readAll(type, delivery, delivery)))
				.singleElement(InstanceOfAssertFactories.STRING)
				.contains("For " + name + " in the payload", NO_PROPERTY, remedy)
				.doesNotContain("s3cret", "ENERGY", "2026");
		}
	}

	static Stream<Arguments> anObjectThatSetsNoPropertyIsAnnounced() {
		return Stream.of(arguments(Sensor.class, PLUG, "Sensor", "[energy, time]. Set " + CASE_KEY),
				arguments(Tolerant.class, PLUG, "Tolerant", "[time]. Set " + CASE_KEY),
				arguments(Bean.class, "{'Value':1}", "Bean", CASE_KEY),
				arguments(Built.class, "{'Name':'a'}", "Built", CASE_KEY),
				arguments(Typed.class, "{'type':'typed','Value':1}", "Typed", CASE_KEY),
				arguments(Command.class, "{'Level':1,'type':'dim'}", "Dim", CASE_KEY),
				arguments(of(List.class, Sensor.class).getType(), "[" + PLUG + "]", "Sensor", CASE_KEY),
				arguments(Sensor[].class, "[" + PLUG + "]", "Sensor", CASE_KEY),
				arguments(Sensor.class, "{'s3cret':{'time':'2026-07-01T07:17:52'}}", "Sensor", "has [energy, time]"),
				arguments(Hidden.class, "{'celsius':21.5}", "Hidden", "does not see the fields [celsius]"));
	}

	@Test
	void everyKindOfParameterHasTheWarning(CapturedOutput output) {
		for (String method : List.of("plain", "optional", "message", "batch")) {
			MqttRouteHandler handler = application
				.route((route) -> (method.equals("batch") ? route.batchSize(2) : route).handler(this, method));
			assertThat(warnings(output, () -> {
				handler.handle(json("{'time':'2026-07-01T07:17:52'}"), new TestAcknowledgment());
				for (int i = 0; i < 50; i++) {
					handler.handle(json(PLUG), new TestAcknowledgment());
				}
			})).singleElement(InstanceOfAssertFactories.STRING).contains(CASE_KEY);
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
				arguments(Sensor.class, "{'a':1,'time':'2026-07-01T07:17:52','z':2}"),
				arguments(Sensor.class, "{'time':'2026-07-01T07:17:52Z'}"), arguments(Map.class, PLUG),
				arguments(JsonNode.class, PLUG), arguments(Sensor[].class, "[]"),
				arguments(Sensor[].class, "[{},null]"), arguments(Map[].class, "[" + PLUG + "]"),
				arguments(Anything.class, PLUG), arguments(Delegating.class, PLUG), arguments(Signal.class, PLUG),
				arguments(Hidden.class, PLUG), arguments(Command.class, "{'type':'dim'}"),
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
		try (PayloadApplication advised = new PayloadApplication(List.of(), CASE_KEY,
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
	void manyGuessesOfOneKindAreCutShortAndHideNoOther(CapturedOutput output) {
		String payload = "abcdefghijkl".chars()
			.mapToObj((name) -> "'" + (char) name + "':1.5")
			.collect(Collectors.joining(",", "{", ",'open':2}"));
		List<String> lines = warnings(output, () -> application.read(Wide.class, json(payload)));
		assertThat(lines).hasSize(11).last(InstanceOfAssertFactories.STRING).contains("Wide.open");
	}

	@Test
	void eachAnnotatedRouteKeepsItsOwnWarnings() throws Exception {
		try (PayloadApplication annotated = new PayloadApplication(List.of(Annotated.class))) {
			List<String> routes = List.of("first", "second", "choosing");
			annotated.handler("first").handle(json(PLUG), new TestAcknowledgment());
			annotated.handler("choosing").handle(json(PLUG), new TestAcknowledgment());
			assertThat(routes).map((id) -> annotated.registration(id).content().warnings().all().size())
				.containsExactly(1, 0, 1);
		}
	}

	@Test
	void repliesAreAnnouncedOnceForEachType(CapturedOutput output) {
		PayloadReader replies = new PayloadReader(new DefaultConversionService(), List.of(),
				new JsonPayloadFormat(JsonMapper.shared()));
		assertThat(warnings(output, () -> {
			for (Class<?> type : List.of(Sensor.class, Tolerant.class, Sensor.class)) {
				replies.read(json(PLUG), type);
			}
		})).hasSize(2).allMatch((line) -> line.contains("An MQTT request"));
	}

	/** The warnings that an action logs. */
	static List<String> warnings(CapturedOutput output, ThrowingCallable action) {
		int before = output.getOut().length();
		Assertions.assertThatCode(action).doesNotThrowAnyException();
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

	private record Shape(ResolvableType type, String json, String property, Function<Object, Object> value) {
	}

	@MqttRoute(id = "choosing", topic = "dev/+/state")
	static class Annotated {

		@MqttRoute(id = "first", topic = "dev/+/state")
		@MqttRoute(id = "second", topic = "other/+/state")
		void store(Sensor sensor) {
		}

		@MqttHandler
		void choose(Sensor sensor) {
		}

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
			@JsonFormat(pattern = "dd.MM.yyyy HH:mm") Date patterned,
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

		double celsius;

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

	record Wide(int a, int b, int c, int d, int e, int f, int g, int h, int i, int j, int k, int l, boolean open) {
	}

}
