package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.converter.GsonMessageConverter;
import org.springframework.messaging.converter.MessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

/**
 * Tests which member of an object fills which property, and when an object is refused.
 */
@ExtendWith(OutputCaptureExtension.class)
class MemberRuleTests {

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			{'Time':'noon','battery_level':80}             | noon 80 null null
			{'TIME':'noon','Battery-Level':80}             | noon 80 null null
			{'batterylevel':80,'linkquality':120}          | null 80 null null
			{'Time':'dusk','time':'noon'}                  | noon null null null
			{'time':'noon','Time':'dusk'}                  | noon null null null
			{'Time':'dusk','TIME':'dawn','time':'noon'}    | noon null null null
			{'battery_level':'low','batteryLevel':80}      | null 80 null null
			{'time':null,'Time':'dusk','t':1}              | null null 1 null
			{'time':'noon','T':21,'ID':'a'}                | noon null null null
			{'t':1,'T':21,'_id':'a'}                       | null null 1 null
			{'id':'a','_time':'dusk','battery_levels':80}  | null null null a
			{'other':{'Time':'dusk'},'id':'a'}             | null null null a
			""")
	void aMemberFillsThePropertyThatDiffersOnlyInSpelling(String json, String expected) throws Exception {
		for (Map.Entry<String, Callable<Object>> way : ways(json).entrySet()) {
			assertThat(way.getValue().call()).as(way.getKey()).hasToString(expected);
		}
	}

	@Test
	void twoInexactMembersForOnePropertyAreRefused() {
		ways("{'battery_level':4711,'BatteryLevel':4712}")
			.forEach((name, way) -> assertThatExceptionOfType(MqttConversionException.class).as(name)
				.isThrownBy(way::call)
				.withMessageContaining("batteryLevel")
				.withMessageContaining("@Json")
				.withMessageNotContaining("471"));
	}

	@Test
	void anInexactMemberFollowsTheRulesForValues() {
		ways("{'battery_level':21.9}")
			.forEach((name, way) -> assertThatExceptionOfType(MqttConversionException.class).as(name)
				.isThrownBy(way::call)
				.withMessageMatching("(?is).*battery_?level.*"));
	}

	@Test
	void aMemberThatResemblesTwoPropertiesFillsOnlyTheUnsetOne() throws Exception {
		assertThat(APPLICATION.convert(Twins.class, "{'rssi':1,'Rssi':2}")).isEqualTo(new Twins(1, 2));
		assertThat(APPLICATION.convert(Twins.class, "{'RSSI':2}")).isEqualTo(new Twins(null, 2));
	}

	@Test
	void anInexactMemberFillsAPrimitiveOfARecord() throws Exception {
		assertThat(APPLICATION.convert(Climate.class, "{'Celsius':21.5}")).isEqualTo(new Climate(21.5, null));
	}

	@Test
	void anIgnoredMemberFillsNothing() throws Exception {
		assertThat(APPLICATION.convert(Ignoring.class, "{'Time':'noon','Room':'hall'}"))
			.isEqualTo(new Ignoring(null, "hall"));
		Guarded guarded = (Guarded) APPLICATION.convert(Guarded.class, "{'Room':'hall','Owner':'me','Approved':true}");
		assertThat(guarded).extracting("room", "owner", "approved").containsExactly("hall", null, false);
	}

	@Test
	void anAnySetterGetsOnlyTheMembersThatFillNoProperty() throws Exception {
		Open open = (Open) APPLICATION.convert(Open.class, "{'Time':'noon','rssi':1}");
		assertThat(open.time).isEqualTo("noon");
		assertThat(open.others).containsExactly(entry("rssi", 1));
	}

	@Test
	void theKeysOfMapsAndTreesStayAsTheyAre() throws Exception {
		assertThat(APPLICATION.convert(Map.class, "{'Time':1772359200000,'time':21.9}"))
			.isEqualTo(Map.of("Time", 1772359200000L, "time", 21.9));
		assertThat(APPLICATION.convert(JsonNode.class, "{'Time':1,'time':2}")).hasToString("{\"Time\":1,\"time\":2}");
	}

	@Test
	void aPartialUpdateLeavesTheOtherPropertiesAlone() throws Exception {
		assertThat(APPLICATION.convert(Initial.class, "{'room':'hall','linkquality':120}")).extracting("room", "target")
			.containsExactly("hall", 20.0);
		assertThat(APPLICATION.convert(Initial.class, "{'Target':18}")).extracting("room", "target")
			.containsExactly("none", 18.0);
	}

	@Test
	void anObjectOfWhichNoMemberMatchesIsHandledWithOneWarning(CapturedOutput output) throws Exception {
		TestDelivery other = TestDelivery.of("dev/7/state", "{\"voltage\":\"secret\"}");
		APPLICATION.readAll(Status.class, TestDelivery.of("dev/7/state", "{\"Time\":\"noon\",\"voltage\":3}"));
		assertThat(output.getAll()).doesNotContain("WARN");

		assertThat(APPLICATION.readAll(Status.class, other, other, TestDelivery.of("dev/7/state", "{\"current\":1}")))
			.hasSize(3)
			.containsOnly(new Status(null, null, null, null));
		assertThat(output.getAll().lines().filter((line) -> line.contains("WARN"))).singleElement()
			.asString()
			.contains("route-", "Status")
			.doesNotContain("secret", "guessed a value");
	}

	@Test
	void oneObjectIsAListOfOne() throws Exception {
		Type list = Carrier.generic(List.class, Climate.class);
		List<Climate> expected = List.of(new Climate(21.5, null));
		assertThat(APPLICATION.convert(list, "{'celsius':21.5}")).isEqualTo(expected);
		assertThat(APPLICATION.convert(list, Carrier.cbor("{'celsius':21.5}"))).isEqualTo(expected);
		assertThat(APPLICATION.convert(Climate[].class, "{'celsius':21.5}"))
			.isEqualTo(expected.toArray(Climate[]::new));
		assertThat(APPLICATION.convert(Rooms.class, "{'rooms':{'Celsius':21.5}}")).isEqualTo(new Rooms(expected, null));
		assertThat(Carrier.batch(APPLICATION, Rooms.class, "{'rooms':{'celsius':21.5}}"))
			.isEqualTo(new Rooms(expected, null));
	}

	@Test
	void neitherAWrapperNorASingleValueIsAList() {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(
				() -> APPLICATION.convert(Carrier.generic(List.class, Status.class), "{'items':[{'time':'noon'}]}"));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Rooms.class, "{'names':'hall,attic'}"))
			.withMessageContaining("names");
	}

	@Test
	void aRecordsMissingPrimitiveIsRefused() {
		List<Callable<Object>> ways = List.of(() -> APPLICATION.convert(Climate.class, "{'battery':80}"),
				() -> APPLICATION.convert(Climate.class, "{'celsius':null}"),
				() -> APPLICATION.convert(Climate.class, Carrier.cbor("{'battery':80}")),
				() -> APPLICATION.convert(Rooms.class, "{'rooms':[{'battery':80}]}"),
				() -> Carrier.batch(APPLICATION, Climate.class, "{'battery':80}"));
		assertThat(ways)
			.allSatisfy((way) -> assertThatExceptionOfType(MqttConversionException.class).isThrownBy(way::call)
				.withMessageContaining("celsius"));
	}

	@Test
	void theNamingOfJackson2NeedsNoHelp() throws Exception {
		assertThat(APPLICATION.convert(Snake.class, "{'battery_level':80}")).isEqualTo(new Snake(80));
		assertThat(APPLICATION.convert(Snake.class, Carrier.cbor("{'battery_level':80}"))).isEqualTo(new Snake(80));
		assertThat(Carrier.batch(APPLICATION, Snake.class, "{'battery_level':80}")).isEqualTo(new Snake(80));
	}

	@ParameterizedTest
	@ValueSource(classes = { GsonRecord.class, GsonClass.class, FastjsonClass.class })
	void aMemberThatOnlyAnotherLibraryWouldReadIsRefused(Class<?> type) throws Exception {
		assertThat(APPLICATION.convert(type, "{'battery_level':80,'other':1}")).extracting("batteryLevel")
			.isEqualTo(80);
		String json = "{'battery_level':80,'tmp':21.5}";
		List<Callable<Object>> ways = List.of(() -> APPLICATION.convert(type, json),
				() -> APPLICATION.convert(type, Carrier.cbor(json)), () -> Carrier.batch(APPLICATION, type, json),
				() -> Carrier.LIST.read(APPLICATION, type, json));
		assertThat(ways)
			.allSatisfy((way) -> assertThatExceptionOfType(MqttConversionException.class).isThrownBy(way::call)
				.withMessageContaining("tmp")
				.withMessageContaining("@JsonProperty")
				.withMessageNotContaining("21.5"));
	}

	@ParameterizedTest
	@ValueSource(classes = { Jackson2Deserialized.class, GsonAdapted.class })
	void anIgnoredDeserializerRefusesItsRoute(Class<?> type) {
		assertThatThrownBy(() -> APPLICATION.route((route) -> route.handler(type, (value, context) -> {
		}))).hasMessageContaining(type.getSimpleName()).hasMessageContaining("MessageConverter");
	}

	@Test
	void anIgnoredDeserializerFailsTheStart() {
		assertThatThrownBy(() -> new PayloadApplication(List.of(AdaptedRoute.class)).close())
			.hasStackTraceContaining("@JsonAdapter");
	}

	@Test
	void aClassThatAMessageConverterReadsIsNotAffected() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(WithGson.class, AdaptedRoute.class))) {
			TestDelivery json = TestDelivery.of("dev/7/state", "{\"tmp\":21.5,\"celsius\":215}")
				.withContentType("application/json");
			assertThat(application.convert(GsonRecord.class, json)).isEqualTo(new GsonRecord(21.5, null));
			assertThat(application.convert(GsonAdapted.class, json)).isEqualTo(new GsonAdapted(21.5));
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> application.convert(GsonAdapted.class, Carrier.cbor("{'celsius':215}")))
				.withMessageContaining("@JsonAdapter");
		}
	}

	/** Reads an object into each kind of class, in each format and at each depth. */
	private static Map<String, Callable<Object>> ways(String json) {
		Map<String, Callable<Object>> ways = new LinkedHashMap<>();
		for (Class<?> type : List.of(Status.class, StatusBean.class, MixedStatus.class)) {
			String name = type.getSimpleName();
			ways.put(name, () -> APPLICATION.convert(type, json));
			ways.put(name + " in a batch", () -> Carrier.batch(APPLICATION, type, json));
			for (Carrier carrier : List.of(Carrier.CBOR, Carrier.LIST, Carrier.MAP, Carrier.ARRAY)) {
				ways.put(name + " in " + carrier, () -> carrier.read(APPLICATION, type, json));
			}
		}
		ways.put("type first", () -> APPLICATION.convert(Report.class, "{'kind':'status'," + json.substring(1)));
		ways.put("type last", () -> APPLICATION.convert(Report.class, json.replaceFirst("}$", ",'kind':'status'}")));
		return ways;
	}

	private static String show(Object... values) {
		return Stream.of(values).map(String::valueOf).collect(Collectors.joining(" "));
	}

	record Status(String time, Integer batteryLevel, Integer t, String id) {

		@Override
		public String toString() {
			return show(this.time, this.batteryLevel, this.t, this.id);
		}

	}

	static class StatusBean {

		private final Object[] values = new Object[4];

		public void setTime(String time) {
			this.values[0] = time;
		}

		public void setBatteryLevel(Integer batteryLevel) {
			this.values[1] = batteryLevel;
		}

		public void setT(Integer t) {
			this.values[2] = t;
		}

		public void setId(String id) {
			this.values[3] = id;
		}

		@Override
		public String toString() {
			return show(this.values);
		}

	}

	/** Has a constructor parameter and setters, so it needs Jackson's own loop. */
	static class MixedStatus extends StatusBean {

		@JsonCreator
		MixedStatus(@JsonProperty("time") String time) {
			setTime(time);
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
	@JsonSubTypes(@JsonSubTypes.Type(name = "status", value = StatusReport.class))
	interface Report {

	}

	static class StatusReport extends StatusBean implements Report {

	}

	record Twins(Integer rssi, @JsonProperty("RSSI") Integer gatewayRssi) {
	}

	record Climate(double celsius, Integer battery) {
	}

	record Rooms(List<Climate> rooms, List<String> names) {
	}

	@JsonIgnoreProperties("Time")
	record Ignoring(String time, String room) {
	}

	static class Guarded {

		public String room;

		@JsonIgnore
		public String owner;

		@JsonProperty(access = JsonProperty.Access.READ_ONLY)
		public boolean approved;

	}

	static class Open {

		public String time;

		@JsonAnySetter
		final Map<String, Object> others = new HashMap<>();

	}

	static class Initial {

		public String room = "none";

		public double target = 20;

	}

	@com.fasterxml.jackson.databind.annotation.JsonNaming(com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
	record Snake(Integer batteryLevel) {
	}

	record GsonRecord(@SerializedName("tmp") Double temperature,
			@SerializedName("battery_level") Integer batteryLevel) {
	}

	static class GsonClass {

		@SerializedName(value = "temp", alternate = "tmp")
		public Double temperature;

		@SerializedName("battery_level")
		public Integer batteryLevel;

	}

	static class FastjsonClass {

		@com.alibaba.fastjson2.annotation.JSONField(name = "tmp")
		public Double temperature;

		public Integer batteryLevel;

	}

	record Jackson2Deserialized(@com.fasterxml.jackson.databind.annotation.JsonDeserialize(
			using = com.fasterxml.jackson.databind.deser.std.NullifyingDeserializer.class) String room) {
	}

	record GsonAdapted(@JsonAdapter(Tenths.class) Double celsius) {
	}

	static class Tenths implements com.google.gson.JsonDeserializer<Double> {

		@Override
		public Double deserialize(com.google.gson.JsonElement json, Type type,
				com.google.gson.JsonDeserializationContext context) {
			return json.getAsInt() / 10.0;
		}

	}

	static class AdaptedRoute {

		@MqttRoute(id = "adapted", topic = "adapted")
		void handle(GsonAdapted reading) {
		}

	}

	static class WithGson {

		@Bean
		MessageConverter gson() {
			return new GsonMessageConverter();
		}

	}

}
