package io.gobridge.mqtt.route;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import jakarta.persistence.Version;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests objects whose fields Jackson would leave at values that were not sent. */
class UnfilledFieldTests {

	private static final String OFFLINE = "{'error':'sensor offline'}";

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			{'isOnline':true}                  | isOnline
			{'is_online':true,'id':'a'}        | isOnline
			{'id':'a','isOnline':'yes'}        | isOnline
			{'samples':[1.5,2.5]}              | samples
			{'Samples':[1.5,2.5]}              | samples
			{'position':{'x':1}}               | position
			{'type':'valve'}                   | type
			{'interval':30}                    | interval
			{'created':'2026-03-01T10:00:00Z'} | created
			""")
	void aMemberThatWouldVanishIsRefused(String json, String field) {
		Ways.anywhere(APPLICATION, Meter.class, json)
			.areRefused("Meter." + field, "@JsonProperty(\"" + field + "\")", "@JsonIgnore");
	}

	@ParameterizedTest
	@ValueSource(strings = { "'isOnline':false", "'isOnline':0", "'IsOnline':'soon','isOnline':false",
			"'isOnline':null", "'samples':[]", "'type':'meter'", "'interval':60", "'online':true,'isOnline':true",
			"'isOnline':true,'Online':false", "'fahrenheit':212,'celsius':99.9", "'SAMPLES':'many'", "'lock':'OPEN'",
			"'linkquality':120" })
	void aMemberThatLosesNothingIsNotRefused(String members) {
		Ways.anywhere(APPLICATION, Meter.class, "{" + members + ",'id':'a'}")
			.allSatisfy((meter) -> assertThat(meter).extracting("id").isEqualTo("a"));
	}

	@Test
	void aFieldThatIsLeftOutOnPurposeStaysAsItIs() {
		Ways.anywhere(APPLICATION, Purposeful.class,
				"{'id':'a','shared':1,'cached':1,'renamed':1,'set':1,'ignored':1,'listed':1,'readOnly':1,'isHidden':true}")
			.allSatisfy((read) -> assertThat(read)
				.extracting("id", "cached", "renamed", "set", "ignored", "listed", "readOnly", "isHidden")
				.containsExactly("a", 0, 0, 0, 0, 0, 0, false));
	}

	@ParameterizedTest
	@ValueSource(strings = { "'ENERGY':{'Power':0},'power':1", "'POWER':'OFF'", "'device':4", "'version':'1.4.2'",
			"'origin':{'x':0}", "'Level':'high','level':0" })
	void aFieldThatTheClassFillsInItsOwnWayCausesNoRefusal(String members) {
		Ways.anywhere(APPLICATION, Unpacking.class, "{" + members + ",'id':'a'}")
			.allSatisfy((read) -> assertThat(read).extracting("id", "power").containsExactly("a", 0.0));
	}

	@Test
	void theRemedyFillsTheFields() {
		Ways.anywhere(APPLICATION, Mended.class, "{'isOnline':true,'samples':[1.5,2.5]}")
			.allSatisfy((read) -> assertThat(read).extracting("isOnline", "samples")
				.containsExactly(true, List.of(1.5, 2.5)));
	}

	@Test
	void jacksonsSettingsFillAFinalList() {
		try (PayloadApplication application = new PayloadApplication(List.of(),
				"spring.jackson.mapper.use-getters-as-setters=true")) {
			Ways.anywhere(application, Meter.class, "{'samples':[1.5]}")
				.allSatisfy((read) -> assertThat(read).extracting("samples").isEqualTo(List.of(1.5)));
		}
	}

	@Test
	void aForeignObjectIsNotReadAsZeros() {
		Ways.atRoot(APPLICATION, Door.class, OFFLINE).areRefused("locked", "Door", "Boolean");
		Ways.atRoot(APPLICATION, Gauge.class, "{'LEVEL':'unknown'}").areRefused("Gauge", "0 or false");
	}

	@ParameterizedTest
	@ValueSource(strings = { "{}", "{'angle':0,'rssi':1}", "{'Locked':false,'rssi':1}", "{'heartbeat':1}" })
	void aPartialUpdateOfPrimitivesIsHandled(String json) {
		Ways.atRoot(APPLICATION, Door.class, json).allSatisfy((door) -> assertThat(door).isInstanceOf(Door.class));
	}

	@ParameterizedTest
	@ValueSource(classes = { NamedDoor.class, MarkedDoor.class })
	void aClassThatCanShowWhatIsMissingIsHandled(Class<?> type) {
		Ways.atRoot(APPLICATION, type, OFFLINE).allSatisfy((door) -> assertThat(door).isInstanceOf(type));
	}

	@Test
	void aTypeIdIsAMemberThatMatches() {
		Ways.atRoot(APPLICATION, Command.class, "{'kind':'close','by':'me'}")
			.allSatisfy((command) -> assertThat(command).isInstanceOf(Close.class));
	}

	@Test
	void anApplicationThatReadsMissingPrimitivesAsZeroGetsZeros() {
		try (PayloadApplication application = new PayloadApplication(List.of(),
				"spring.jackson.deserialization.fail-on-null-for-primitives=false")) {
			Ways.atRoot(application, Door.class, OFFLINE)
				.allSatisfy((door) -> assertThat(door).extracting("locked").isEqualTo(false));
		}
	}

	/** Has the accessors that Lombok writes for {@code isOnline}. */
	static class Meter {

		public String id;

		private boolean isOnline;

		private final List<Double> samples = new ArrayList<>();

		private final Position position = new Position();

		private final String type = "meter";

		private final Instant created = Instant.now();

		private final Object lock = new Object();

		int interval = 60;

		double celsius;

		public boolean isOnline() {
			return this.isOnline;
		}

		public void setOnline(boolean online) {
			this.isOnline = online;
		}

		public List<Double> getSamples() {
			return this.samples;
		}

		public String getType() {
			return this.type;
		}

		public void setFahrenheit(double fahrenheit) {
			this.celsius = (fahrenheit - 32) / 1.8;
		}

	}

	static class Position {

		public int x;

	}

	@JsonIgnoreProperties("listed")
	static class Purposeful {

		static int shared;

		public String id;

		private transient int cached;

		@JsonProperty("other")
		private int renamed;

		private int set;

		@JsonIgnore
		private int ignored;

		private int listed;

		private int readOnly;

		private boolean isHidden;

		@JsonProperty("another")
		void setSet(int set) {
			this.set = set;
		}

		@JsonProperty(access = JsonProperty.Access.READ_ONLY)
		int getReadOnly() {
			return this.readOnly;
		}

		@JsonIgnore
		public boolean isHidden() {
			return this.isHidden;
		}

	}

	static class Unpacking {

		public String id;

		private double power;

		private int level;

		private String device;

		@Version
		private long version;

		private final Position origin = new Position();

		@JsonProperty("ENERGY")
		void unpack(Map<String, Double> energy) {
			this.power = energy.get("Power");
		}

		public int getLevel() {
			return this.level;
		}

		@JsonProperty("serial")
		public String getDevice() {
			return this.device;
		}

		public Position getOrigin() {
			return this.origin;
		}

	}

	static class Mended {

		@JsonProperty("isOnline")
		private boolean isOnline;

		@JsonProperty("samples")
		private final List<Double> samples = new ArrayList<>();

	}

	@JsonIgnoreProperties("heartbeat")
	static class Door {

		public boolean locked;

		public int angle;

	}

	static class Gauge {

		double level;

	}

	static class NamedDoor extends Door {

		public String name;

	}

	static class MarkedDoor extends Door {

		public int battery = -1;

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
	@JsonSubTypes(@JsonSubTypes.Type(name = "close", value = Close.class))
	interface Command {

	}

	static class Close implements Command {

		public boolean force;

	}

}
