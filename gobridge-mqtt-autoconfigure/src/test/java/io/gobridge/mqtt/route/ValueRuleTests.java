package io.gobridge.mqtt.route;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a single value is right or refused, wherever a message carries it. The first
 * column says where a case applies: in {@code members} of JSON and CBOR, in
 * {@code texts}, in {@code all} of these, or in the named carriers.
 */
class ValueRuleTests {

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@AutoClose
	private static final PayloadApplication BERLIN = new PayloadApplication(List.of(),
			"spring.jackson.time-zone=Europe/Berlin");

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			all         | Instant        | 1772359200          | 2026-03-01T10:00:00Z
			all         | Instant        | 1772359200123       | 2026-03-01T10:00:00.123Z
			all         | Instant        | 1772359200123456    | 2026-03-01T10:00:00.123456Z
			all         | Instant        | 1772359200123456789 | 2026-03-01T10:00:00.123456789Z
			members     | Instant        | '1772359200123'     | 2026-03-01T10:00:00.123Z
			members BARE | Instant       | 1772359200.5        | 2026-03-01T10:00:00.500Z
			members     | Instant        | 1772359200123.0     | 2026-03-01T10:00:00.123Z
			members BARE | OffsetDateTime | 1772359200123      | 2026-03-01T10:00:00.123Z
			members BARE | ZonedDateTime | 1772359200123       | 2026-03-01T10:00:00.123Z
			members BARE | Date          | 1772359200          | 2026-03-01T10:00:00Z
			members BARE | Date          | 1772359200123       | 2026-03-01T10:00:00.123Z
			members     | Date           | 1772359200123456    | 2026-03-01T10:00:00.123Z
			members     | Timestamp      | 1772359200          | 2026-03-01T10:00:00Z
			""")
	void theDigitsOfAPointInTimeTellItsUnit(String places, String type, String sent, String expected) {
		assertRead(APPLICATION, places, type, sent, expected);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			members BARE                 | Instant   | 0            | 1970-01-01T00:00:00Z
			members BARE                 | Instant   | 86400        | 1970-01-02T00:00:00Z
			members BARE                 | Instant   | -86400       | 1969-12-31T00:00:00Z
			TOPIC_VARIABLE USER_PROPERTY | Instant   | 86400        | 1970-01-01T00:01:26.400Z
			members BARE                 | Date      | 946684800000 | 2000-01-01T00:00:00Z
			members                      | LocalDate | 20513        | 2026-03-01
			members BARE                 | Duration  | 90           | PT1M30S
			TOPIC_VARIABLE USER_PROPERTY | Duration  | 90           | PT0.09S
			""")
	void anotherNumberKeepsTheUnitOfItsType(String places, String type, String sent, String expected) {
		assertRead(APPLICATION, places, type, sent, expected);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			members BARE | Instant        | 17723592001
			members BARE | OffsetDateTime | 177235920012
			all          | Instant        | 20260301110000
			members BARE | Date           | 20260301110000
			members      | LocalDate      | 20260524
			""")
	void aNumberThatGivesAYearAfter2286IsRefused(String places, String type, String sent) {
		assertRefused(APPLICATION, places, type, sent, "(?i)declare|@JsonFormat");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			all MAP_KEY | 1
			all         | 0
			members     | '1'
			""")
	void aNumberIsNoPositionInAnEnum(String places, String sent) {
		assertRefused(APPLICATION, places, "Power", sent, "@JsonValue|@JsonProperty|@JsonCreator");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			all          | Long       | 21.9
			all          | Integer    | -0.25
			all          | BigInteger | 21.9
			members      | Long       | '21.9'
			all          | Boolean    | -1
			all          | Boolean    | 255
			all MAP_KEY  | Byte       | 200
			members      | Byte       | '200'
			all MAP_KEY  | Double     | '70F'
			all          | Float      | '70d'
			all          | Float      | 3.5e40
			texts RECORD | Double     | 3.5e400
			""")
	void aNumberThatItsTypeCannotHoldIsRefused(String places, String type, String sent) {
		assertRefused(APPLICATION, places, type, sent, "(?i)declare");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			members BARE | Long    | 21.0          | 21
			members BARE | Integer | 1.2e3         | 1200
			all          | Long    | '21'          | 21
			all          | Boolean | 0             | false
			all          | Boolean | 1             | true
			texts        | Boolean | ON            | true
			all          | Byte    | -128          | -128
			all          | Double  | '21.5'        | 21.5
			all          | Float   | 21.1          | 21.1
			members      | byte[]  | [0,127,200,255] | 007fc8ff
			""")
	void aNumberThatItsTypeHoldsIsRead(String places, String type, String sent, String expected) {
		assertRead(APPLICATION, places, type, sent, expected);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			long      | 21.9
			int       | 21.9
			short     | 21.9
			byte      | 200
			boolean   | -1
			float     | 3.5e40
			double    | '70F'
			long[]    | [4,21.9]
			int[]     | [4,21.9]
			short[]   | [4,21.9]
			byte[]    | [4,21.9]
			boolean[] | [0,-1]
			float[]   | [4,3.5e40]
			double[]  | [4,'70F']
			""")
	void primitivesAndTheirArraysAreRefusedAlike(String type, String sent) {
		String member = type.replace("[]", "Array") + "Level";
		String json = "{'" + member + "':" + sent + "}";
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Primitives.class, json))
			.withMessageContaining(member);
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Primitives.class, Carrier.cbor(json)))
			.withMessageContaining(member);
	}

	@ParameterizedTest
	@CsvSource(quoteCharacter = '"',
			value = { "java.util.OptionalInt, 21.9", "java.util.OptionalLong, 21.9", "java.util.OptionalDouble, '70F'",
					"java.util.concurrent.atomic.AtomicLong, 21.9", "java.util.concurrent.atomic.AtomicBoolean, -1" })
	void holdersOfPrimitivesAreRefusedAlike(Class<?> type, String sent) {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> Carrier.RECORD.read(APPLICATION, type, sent))
			.withMessageContaining("level");
	}

	@Test
	void primitiveArraysReadWhatTheyHold() throws Exception {
		Primitives read = (Primitives) APPLICATION.convert(Primitives.class,
				"{'longLevel':21.0,'intArrayLevel':[21.0,1.2e3],'booleanArrayLevel':[0,1,true],'floatArrayLevel':[1,'2.5']}");
		assertThat(read.longLevel).isEqualTo(21);
		assertThat(read.intArrayLevel).containsExactly(21, 1200);
		assertThat(read.booleanArrayLevel).containsExactly(false, true, true);
		assertThat(read.floatArrayLevel).containsExactly(1f, 2.5f);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			all MAP_KEY  | OffsetDateTime | '2026-03-01T20:48:29-05:00' | 2026-03-01T20:48:29-05:00
			all MAP_KEY  | ZonedDateTime  | '2026-03-01T20:48:29-05:00' | 2026-03-01T20:48:29-05:00
			members BARE | OffsetDateTime | '2026-03-01 20:48:29-05:00' | 2026-03-01T20:48:29-05:00
			all          | Instant        | '2026-03-01T20:48:29-05:00' | 2026-03-02T01:48:29Z
			members BARE | Date           | '2026-03-01T20:48:29-05:00' | 2026-03-02T01:48:29Z
			""")
	void anOffsetIsKept(String places, String type, String sent, String expected) {
		assertRead(APPLICATION, places, type, sent, expected);
	}

	@Test
	void aLocalTypeReadsOnlyTheOffsetOfTheApplicationsZone() {
		assertRead(BERLIN, "all", "LocalDateTime", "'2026-07-01T16:15:00+02:00'", "2026-07-01T16:15");
		assertRead(BERLIN, "all", "LocalDateTime", "'2026-01-01T16:15:00+01:00'", "2026-01-01T16:15");
		assertRead(BERLIN, "all", "LocalDateTime", "'2026-07-01T16:15:00'", "2026-07-01T16:15");
		assertRead(BERLIN, "members", "LocalDate", "'2026-07-01T00:15:00+02:00'", "2026-07-01");
		assertRefused(BERLIN, "all", "LocalDateTime", "'2026-07-01T14:15:00Z'", "time-zone");
		assertRefused(BERLIN, "all", "LocalDateTime", "'2026-07-01T15:15:00+01:00'", "time-zone");
		assertRefused(BERLIN, "members BARE", "LocalDate", "'2026-06-30T22:15:00Z'", "time-zone");
	}

	@Test
	void withoutASettingTheApplicationsZoneIsThatOfTheJvm() {
		LocalDateTime time = LocalDateTime.of(2026, 7, 1, 16, 15, 30);
		ZoneOffset own = ZoneId.systemDefault().getRules().getOffset(time);
		ZoneOffset other = own.equals(ZoneOffset.UTC) ? ZoneOffset.ofHours(2) : ZoneOffset.UTC;
		assertRead(APPLICATION, "all", "LocalDateTime", "'" + time + own + "'", time.toString());
		assertRefused(APPLICATION, "all", "LocalDateTime", "'" + time + other + "'", "time-zone");
	}

	@Test
	void aDateWithoutAnOffsetNeedsANamedZone() {
		assertRefused(APPLICATION, "members BARE MAP_KEY", "Date", "'2026-03-01T11:00:00'", "time-zone");
		assertRefused(APPLICATION, "members", "Timestamp", "'2026-03-01 11:00:00'", "time-zone");
		assertRead(BERLIN, "members BARE", "Date", "'2026-03-01T11:00:00'", "2026-03-01T10:00:00Z");
	}

	@Test
	void theLocaleChoosesNoMonth() {
		assertRefused(APPLICATION, "USER_PROPERTY", "LocalDate", "1/2/26", "@DateTimeFormat");
		assertRefused(APPLICATION, "USER_PROPERTY", "Date", "01/02/2026", "@DateTimeFormat");
		assertRefused(BERLIN, "USER_PROPERTY", "LocalDate", "1/2/26", "@DateTimeFormat");
		assertRead(APPLICATION, "all", "LocalDate", "'2026-02-01'", "2026-02-01");
	}

	@Test
	void anSqlDateReadsADay() throws Exception {
		assertThat(Carrier.RECORD.read(APPLICATION, java.sql.Date.class, "'2026-03-01'")).hasToString("2026-03-01");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			all MAP_KEY  | Power    | 'off'       | OFF
			all          | Power    | 'On'        | ON
			members      | byte[]   | 'AP8'       | 00ff
			members      | byte[]   | 'AA'        | 00
			members      | byte[]   | 'AP8='      | 00ff
			all          | Duration | '0.061696s' | PT0.061696S
			members      | Duration | '-3s'       | PT-3S
			all          | Duration | 'PT5M'      | PT5M
			members BARE | LocalDateTime | '2026-03-01 11:00:00' | 2026-03-01T11:00
			""")
	void aSpellingWithOneMeaningIsRead(String places, String type, String sent, String expected) {
		assertRead(APPLICATION, places, type, sent, expected);
	}

	@Test
	void anErrorAboutBytesNamesBase64() {
		assertRefused(APPLICATION, "members", "byte[]", "'no*bytes'", "Base64");
	}

	@Test
	void aConstantMatchesInAnotherCaseOnlyIfItIsTheOnlyOne() throws Exception {
		for (Carrier carrier : List.of(Carrier.RECORD, Carrier.CBOR, Carrier.BARE, Carrier.TOPIC_VARIABLE)) {
			assertThat(carrier.read(APPLICATION, Unit.class, "'mW'")).isEqualTo(Unit.mW);
			assertThat(carrier.read(APPLICATION, Unit.class, "'MW'")).isEqualTo(Unit.MW);
			assertThat(carrier.read(APPLICATION, Unit.class, "'KW'")).isEqualTo(Unit.kW);
			assertThatExceptionOfType(MqttConversionException.class).as("%s", carrier)
				.isThrownBy(() -> carrier.read(APPLICATION, Unit.class, "'mw'"));
		}
	}

	@Test
	void anEnumThatDeclaresItsCodesReadsThem() throws Exception {
		for (Carrier carrier : List.of(Carrier.RECORD, Carrier.SETTERS, Carrier.CBOR, Carrier.BARE)) {
			assertThat(carrier.read(APPLICATION, Coded.class, "1")).as("%s", carrier).isEqualTo(Coded.ON);
			assertThat(carrier.read(APPLICATION, Named.class, "1")).as("%s", carrier).isEqualTo(Named.ON);
			assertThat(carrier.read(APPLICATION, Created.class, "1")).as("%s", carrier).isEqualTo(Created.ON);
		}
	}

	@Test
	void theApplicationsMapperIsUnchanged() throws Exception {
		String json = "{\"at\":1772359200000,\"power\":1,\"count\":21.9,\"battery_level\":80}";
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Mixed.class, json));
		assertThat(APPLICATION.bean(JsonMapper.class).readValue(json, Mixed.class))
			.isEqualTo(new Mixed(Instant.ofEpochSecond(1772359200000L), Carrier.Power.OFF, 21, null));
	}

	private static void assertRead(PayloadApplication application, String places, String type, String sent,
			String expected) {
		Map<Carrier, String> results = new TreeMap<>();
		for (Carrier carrier : carriers(places)) {
			results.put(carrier, outcome(application, carrier, type, sent));
		}
		results.values().removeIf(expected::equals);
		assertThat(results).as("places that do not read %s into %s as %s", sent, type, expected).isEmpty();
	}

	private static void assertRefused(PayloadApplication application, String places, String type, String sent,
			String remedy) {
		Map<Carrier, String> results = new TreeMap<>();
		String value = sent.replace("'", "");
		for (Carrier carrier : carriers(places)) {
			String outcome = outcome(application, carrier, type, sent);
			// A single digit may also be part of the remedy, and a topic is no secret.
			boolean secret = value.length() > 1 && carrier != Carrier.TOPIC_VARIABLE;
			if (!outcome.startsWith("Refused: ") || !outcome.contains(carrier.name(Carrier.type(type)))
					|| !Pattern.compile(remedy).matcher(outcome).find()
					|| (secret && outcome.replaceAll("route-\\d+", "").contains(value))) {
				results.put(carrier, outcome);
			}
		}
		assertThat(results)
			.as("places that do not refuse %s for %s with their name and '%s', and without the value", sent, type,
					remedy)
			.isEmpty();
	}

	private static String outcome(PayloadApplication application, Carrier carrier, String type, String sent) {
		try {
			return Carrier.show(carrier.read(application, Carrier.type(type), sent));
		}
		catch (MqttConversionException ex) {
			return "Refused: " + ex.getMessage();
		}
		catch (Exception ex) {
			throw new AssertionError(carrier + " failed", ex);
		}
	}

	private static List<Carrier> carriers(String places) {
		return Stream.of(places.split(" ")).flatMap((place) -> switch (place) {
			case "all" -> Stream.concat(Carrier.MEMBERS.stream(), Carrier.TEXTS.stream());
			case "members" -> Carrier.MEMBERS.stream();
			case "texts" -> Carrier.TEXTS.stream();
			default -> Stream.of(Carrier.valueOf(place));
		}).toList();
	}

	enum Unit {

		mW, kW, MW

	}

	enum Coded {

		ON, OFF;

		@JsonValue
		int code() {
			return (this == ON) ? 1 : 0;
		}

	}

	enum Named {

		@JsonProperty("1")
		ON,

		@JsonProperty("0")
		OFF

	}

	enum Created {

		ON, OFF;

		@JsonCreator
		static Created ofCode(int code) {
			return (code == 1) ? ON : OFF;
		}

	}

	record Mixed(Instant at, Carrier.Power power, long count, Integer batteryLevel) {
	}

	static class Primitives {

		public long longLevel;

		public int intLevel;

		public short shortLevel;

		public byte byteLevel;

		public boolean booleanLevel;

		public float floatLevel;

		public double doubleLevel;

		public long[] longArrayLevel;

		public int[] intArrayLevel;

		public short[] shortArrayLevel;

		public byte[] byteArrayLevel;

		public boolean[] booleanArrayLevel;

		public float[] floatArrayLevel;

		public double[] doubleArrayLevel;

	}

}
