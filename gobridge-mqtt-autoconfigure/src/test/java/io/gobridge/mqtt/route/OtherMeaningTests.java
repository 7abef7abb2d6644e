package io.gobridge.mqtt.route;

import java.util.Date;
import java.util.List;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.gson.annotations.SerializedName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.util.StdConverter;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests members whose names resemble a property's, but which mean something else. */
@ExtendWith(OutputCaptureExtension.class)
class OtherMeaningTests {

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			{'POWER':'ON','voltage':230}             |
			{'Voltage':230,'POWER':{'state':'ON'}}   |
			{'Power':[1,2],'Voltage':'230'}          |
			{'POWER':'ON','Power':5,'voltage':230}   | 5.0
			{'Power':'21.5','POWER':'ON','voltage':230} | 21.5
			{'power_':5,'voltage':230}               |
			{'power-':5,'voltage':230}               |
			{'power-':5,'Power':7,'voltage':230}     | 7.0
			""")
	void aMemberOfAnotherMeaningIsLeftOut(String json, Double power) {
		for (Class<?> type : List.of(Plug.class, PlugBean.class, MixedPlug.class)) {
			Ways.anywhere(APPLICATION, type, json)
				.allSatisfy((plug) -> assertThat(plug).extracting("power", "voltage").containsExactly(power, 230.0));
		}
	}

	@Test
	void eachElementOfAListIsJudgedAlone() {
		Ways.anywhere(APPLICATION, Plug[].class, "[{'Power':5},{'Power':'ON'},{'Power':7}]")
			.allSatisfy((plugs) -> assertThat((Plug[]) plugs).extracting("power").containsExactly(5.0, null, 7.0));
	}

	@Test
	void aNumberIsNoSwitchAndAWordNoList() {
		Ways.anywhere(APPLICATION, Device.class, "{'Relay':230,'Mode':2.5,'Plugs':'none','Time':'noon','Level':1}")
			.allSatisfy((device) -> assertThat(device).isEqualTo(new Device(null, null, null, null, 1, null)));
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'Level':21.9}", "{'Level':'21,5'}", "{'Level':'3000000000'}",
			"{'Time':'10.01.2026 10:00'}", "{'Level':4294967296}", "{'Time':'2026-07-01T07:17:52'}",
			"{'Plugs':[{'power':5},{'power':'n/a'}]}", "{'Plugs':{'voltage':230,'power':'n/a'}}" })
	void aValueOfTheRightKindIsNotLost(String json) {
		Ways.anywhere(APPLICATION, Device.class, json).areRefused("cannot be converted");
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'Unit':'mW'}", "{'State':'BLINK'}", "{'State':1}", "{'State':true}", "{'Relay':'ON'}",
			"{'Relay':'open'}", "{'Values':21.5}", "{'Values':'21.5'}", "{'Tags':'hall'}", "{'Device':'7f3a'}",
			"{'Serial':'7f3a'}", "{'Serial':'none'}", "{'Values':'8 ug/m3'}", "{'Values':'<0.1'}",
			"{'Values':'[1.5,2.5]'}", "{'Raw':'01:0A:FF'}", "{'Plug':'{\\\"power\\\":5}'}", "{'Plug':[5,230]}" })
	void aWordOrCodeThatTheTypeCannotReadIsNotLost(String json) {
		Ways.anywhere(APPLICATION, Meter.class, json).areRefused("cannot be converted");
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'Values':'none'}", "{'State':{'since':7}}", "{'Device':7}", "{'Plug':7}" })
	void aValueOfAnotherKindLeavesTheInitialValue(String json) {
		Ways.anywhere(APPLICATION, Meter.class, json)
			.allSatisfy((meter) -> assertThat(meter).usingRecursiveComparison().isEqualTo(new Meter()));
	}

	@ParameterizedTest
	@ValueSource(classes = { Primitive.class, PrimitiveBean.class, Aliased.class, NamedByGson.class })
	void aPropertyThatNeedsTheMemberRefusesIt(Class<?> type) {
		Ways.atRoot(APPLICATION, type, "{'POWER':'ON'}").areRefused("not a valid");
	}

	@Test
	void aPrimitiveTakesTheMemberThatFits() {
		Ways.anywhere(APPLICATION, Primitive.class, "{'POWER':'ON','Power':5}")
			.allSatisfy((plug) -> assertThat(plug).isEqualTo(new Primitive(5)));
	}

	@Test
	void aMemberThatIsLeftOutIsLoggedOnce(CapturedOutput output) {
		TestDelivery plug = TestDelivery.of("dev/7/state", "{\"POWER\":\"secret\",\"voltage\":230}");
		assertThat(PayloadShapeTests.warnings(output, () -> APPLICATION.readAll(Plug.class, plug, plug)))
			.singleElement()
			.asString()
			.contains("Plug.power", "@JsonAlias")
			.doesNotContain("secret");
	}

	@Test
	void separatorsCountInsideANumber() {
		Ways.anywhere(APPLICATION, Air.class, "{'pm10':9,'pm2_5':4,'channel_2':1,'L1_volts':230}")
			.allSatisfy((air) -> assertThat(air).isEqualTo(new Air(null, 4, null, 1, 230)));
		Ways.anywhere(APPLICATION, Air.class, "{'ch1_1':3}").areRefused("'ch11'", "@JsonProperty");
	}

	@Test
	void aPrimitiveIsNotZeroBesideAMemberThatResemblesIt() {
		Ways.anywhere(APPLICATION, Dust.class, "{'pm2_5':2,'pm4_0':3}").areRefused("'pm40'", "@JsonAlias");
		Ways.anywhere(APPLICATION, Dust.class, "{'pm4_0':3,'pm40':7}")
			.allSatisfy((dust) -> assertThat(dust).extracting("pm40").isEqualTo(7.0));
	}

	@Test
	void theApplicationsOwnValuesStay() {
		Ways.anywhere(APPLICATION, Dust.class, "{'pm25':2,'Source':'button','topic':'a'}")
			.allSatisfy((dust) -> assertThat(dust).extracting("pm25", "source").containsExactly(2.0, "mqtt"));
	}

	@Test
	void anObjectIdIsResolvedUnderAnInexactName() {
		Ways.atRoot(APPLICATION, Mesh.class, "{'all_nodes':[{'id':2}],'root_node':2}")
			.allSatisfy((mesh) -> assertThat(((Mesh) mesh).rootNode).isSameAs(((Mesh) mesh).allNodes.getFirst()));
	}

	@Test
	void aSeparatorThatCanHaveNoOtherMeaningIsIgnored() {
		Ways.anywhere(APPLICATION, Names.class, "{'long':1,'DS18B20-1':2,'pm0_3':3,'obis_1_8_0':4,'o3_8h':5}")
			.allSatisfy((names) -> assertThat(names).isEqualTo(new Names(1, 2, 3, 4, 5)));
	}

	@Test
	void theApplicationsDeserializerMayReadAnotherKind() {
		Ways.anywhere(APPLICATION, Switched.class, "{'POWER':'ON'}")
			.allSatisfy((plug) -> assertThat(plug).isEqualTo(new Switched(1.0)));
	}

	@Test
	void aMemberIsLeftOutAtAnyDepth() {
		Ways.atRoot(APPLICATION, Chain.class, "{'Next':".repeat(28) + "{'Power':'ON'}" + "}".repeat(28))
			.allSatisfy((chain) -> assertThat(chain.toString().split("next=")).hasSize(30));
	}

	record Plug(Double power, Double voltage) {
	}

	static class PlugBean {

		public Double power;

		public Double voltage;

	}

	/** Has a constructor parameter and a field, so it needs Jackson's own loop. */
	static class MixedPlug {

		final Double power;

		public Double voltage;

		@JsonCreator
		MixedPlug(@JsonProperty("power") Double power) {
			this.power = power;
		}

	}

	record Device(Boolean relay, Carrier.Power mode, List<Plug> plugs, List<String> tags, Integer level, Date time) {
	}

	static class Meter {

		public Unit unit;

		public Carrier.Power state = Carrier.Power.OFF;

		public Boolean relay;

		public List<Double> values = List.of();

		public List<String> tags;

		public UUID device;

		public Serial serial;

		public byte[] raw;

		public Plug plug;

	}

	enum Unit {

		@JsonProperty("MW")
		MEGAWATT

	}

	record Serial(String text) {

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Serial {
			Assert.isTrue(text.startsWith("SN"), "A serial number begins with SN");
		}

	}

	record Primitive(double power) {
	}

	record Names(@JsonProperty("long_") int longitude, int ds18b201, int pm03, int obis180, int o38h) {
	}

	record Switched(@JsonDeserialize(converter = OnAsOne.class) Double power) {
	}

	static class OnAsOne extends StdConverter<String, Double> {

		@Override
		public Double convert(String state) {
			return state.equals("ON") ? 1.0 : 0.0;
		}

	}

	static class PrimitiveBean {

		public double power;

	}

	record Aliased(@JsonAlias("POWER") Double power) {
	}

	record NamedByGson(@SerializedName("POWER") Double power) {
	}

	record Air(@JsonProperty("pm1_0") Integer pm1, Integer pm25, Integer ch11, Integer channel2, Integer l1Volts) {
	}

	static class Dust {

		public double pm25;

		public double pm40;

		private final String source = "mqtt";

		@JacksonInject(optional = OptBoolean.TRUE)
		private String topic;

	}

	static class Mesh {

		public Node rootNode;

		public List<Node> allNodes;

	}

	@JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
	static class Node {

		public int id;

	}

	record Chain(Chain next, Double power) {
	}

}
