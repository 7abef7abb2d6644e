package io.gobridge.mqtt.route;

import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.messaging.converter.ProtobufMessageConverter;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests times that have a pattern, in a JVM in Berlin. */
class TimePatternTests {

	private static final String PATTERN = "yyyy-MM-dd HH:mm:ss";

	private static final String SUMMER = "{'at':'2026-07-01 16:15:00'}";

	private static final TimeZone ORIGINAL = TimeZone.getDefault();

	@AutoClose
	private static PayloadApplication application;

	@AutoClose
	private static PayloadApplication lenient;

	@BeforeAll
	static void start() {
		TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
		application = new PayloadApplication(List.of());
		lenient = new PayloadApplication(List.of(), "spring.jackson.default-leniency=true",
				"spring.jackson.time-zone=UTC", "spring.jackson.date-format=" + PATTERN);
	}

	@AfterAll
	static void restoreZone() {
		TimeZone.setDefault(ORIGINAL);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			date     | '2026-07-01 16:15:00'          | 2026-07-01T14:15:00Z
			date     | '2026-7-1 6:5:0'               | 2026-07-01T04:05:00Z
			date     | '2026-07-01 24:00:00'          | 2026-07-01T22:00:00Z
			date     | '2017-01-01 00:59:60'          | 2017-01-01T00:00:00Z
			date     | '2026-03-29 02:30:00'          | 2026-03-29T01:30:00Z
			date     | '2026-07-01 16:15:00.0'        | 2026-07-01T14:15:00Z
			date     | '2026-07-01 16:15:00.000+0200' | 2026-07-01T14:15:00Z
			date     | 1782915300000                  | 2026-07-01T14:15:00Z
			date     | ''                             | null
			stamp    | '2026-07-01 16:15:00'          | 2026-07-01T14:15:00Z
			calendar | '2026-07-01 16:15:00'          | 2026-07-01T14:15:00Z
			day      | '2028-02-29'                   | 2028-02-29T00:00:00Z
			day      | '2026-07-01T00:00:00Z'         | 2026-07-01T00:00:00Z
			day      | '0001-01-01'                   | 0000-12-30T00:00:00Z
			offset   | '2026-07-01 16:15:00 -0700'    | 2026-07-01T23:15:00Z
			named    | '1 Jul 2026 16:15 CEST'        | 2026-07-01T14:15:00Z
			zulu     | '2026-07-01T16:15:00.500Z'     | 2026-07-01T16:15:00.500Z
			zulu     | '2026-07-01T16:15:00.0Z'       | 2026-07-01T16:15:00Z
			utc      | '2026-07-01 16:15 UTC'         | 2026-07-01T16:15:00Z
			digits   | 2026070116                     | 2026-07-01T16:00:00Z
			twelve   | '2026-07-01 16:15'             | 2026-07-01T16:15:00Z
			lenient  | '2000-00-00 00:00:00 or so'    | 1999-11-30T00:00:00Z
			local    | '2026-07-31 16:30:29'          | 2026-07-31T16:30:29
			local    | '2028-02-29 24:00:00'          | 2028-03-01T00:00
			guessed  | '30.02.2026'                   | 2026-02-28
			instant  | '2026-04-30 16:15:00'          | 2026-04-30T16:15:00Z
			""")
	void aTimeThatJacksonReadsRightHasItsValue(String property, String sent, String expected) throws Exception {
		String json = "{'" + property + "':" + sent + "}";
		Object plain = Times.class.getField(property)
			.get(JsonMapper.shared()
				.readValue(json.replace("2026070116", "'2026070116'").replace('\'', '"'), Times.class));
		Ways.atRoot(application, Times.class, json).allSatisfy((times) -> {
			Object value = ReflectionTestUtils.getField(times, property);
			assertThat(Carrier.show((value instanceof Calendar calendar) ? calendar.getTime() : value))
				.isEqualTo(expected);
			assertThat(value).isEqualTo(plain);
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			date     | '2000-00-00 00:00:00'
			date     | '2026-02-30 16:15:00'
			date     | '2026-07-01 24:30:00'
			date     | '2026-07-01 16:15:60'
			date     | '01-07-2026 16:15:00'
			date     | '26-07-01 16:15:00'
			date     | '2026-07-01 16:15:00.5'
			date     | '2026-07-01 16:15:00Z'
			date     | '2026-07-01 16:15:00-07:00'
			date     | '2026-07-01 04:15:00 PM'
			stamp    | '2000-00-00 00:00:00'
			calendar | '2000-00-00 00:00:00'
			day      | '2026-07-01 16:15:00'
			zulu     | '2026-07-01T16:15:00.123456Z'
			zulu     | '2026-07-01T16:15:00.5Z'
			zulu     | '2026-02-30 16:15:00.000Z'
			digits   | 1772359200
			twelve   | '2026-07-01 12:15'
			weeks    | '2026-07-01'
			local    | '2026-02-29 16:15:00'
			local    | '2026-02-30 24:00:00'
			instant  | '2026-04-31 16:15:00'
			""")
	void aTimeThatJacksonWouldChangeIsRefusedUnlessLeniencyIsSet(String property, String sent) throws Exception {
		String json = "{'" + property + "':" + sent + "}";
		assertRefused(application, Times.class, json, "'" + property + "'", "lenient", "default-leniency");
		assertThat(Times.class.getField(property).get(lenient.convert(Times.class, json))).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(classes = { Unzoned.class, UnzonedBean.class, Nested.class, Eastern.class })
	void aPatternWithoutAZoneFailsTheStart(Class<?> type) {
		ForeignClassTests.assertStartFails(application, type, ".at has no zone", "Europe/Berlin",
				"spring.jackson.time-zone");
	}

	@Test
	void aPatternThatReadsNothingNeedsNoZone() throws Exception {
		assertThat(application.convert(Written.class, "{'room':'hall'}")).isEqualTo(new Written("hall", null, null));
	}

	@ParameterizedTest
	@CsvSource({ "Europe/Berlin, 2026-07-01T14:15:00Z", "UTC, 2026-07-01T16:15:00Z" })
	void theZoneMayBeNamedInAProperty(String zone, Instant expected) {
		try (PayloadApplication named = new PayloadApplication(List.of(), "spring.jackson.time-zone=" + zone,
				"spring.jackson.date-format=" + PATTERN)) {
			assertRead(named, Unzoned.class, SUMMER, new Unzoned(Date.from(expected)));
			assertRead(named, Plain.class, SUMMER, new Plain(Date.from(expected)));
			assertRefused(named, Plain.class, "{'at':'2000-00-00 00:00:00'}", "default-leniency");
		}
	}

	@Test
	void aJvmInUtcNeedsNoZone() {
		TimeZone berlin = TimeZone.getDefault();
		TimeZone.setDefault(TimeZone.getTimeZone("Etc/UTC"));
		try (PayloadApplication utc = new PayloadApplication(List.of())) {
			assertRead(utc, Unzoned.class, SUMMER, new Unzoned(Date.from(Instant.parse("2026-07-01T16:15:00Z"))));
		}
		finally {
			TimeZone.setDefault(berlin);
		}
	}

	@Test
	void aGeneralPatternWithoutAZoneRefusesOnlyText() {
		try (PayloadApplication general = new PayloadApplication(List.of(), "spring.jackson.date-format=" + PATTERN)) {
			assertRead(general, Plain.class, "{'at':1782915300000}", new Plain(new Date(1782915300000L)));
			assertRefused(general, Plain.class, SUMMER, "has no zone", "spring.jackson.time-zone");
		}
	}

	@Test
	void withAMessageConverterOnlyTextThatJacksonGetsIsRefused() throws Exception {
		try (PayloadApplication converting = new PayloadApplication(List.of(ProtobufMessageConverter.class))) {
			assertThat(converting.convert(Unzoned.class, Carrier.cbor("{'at':1782915300000}")))
				.isEqualTo(new Unzoned(new Date(1782915300000L)));
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> converting.convert(Unzoned.class, Carrier.cbor(SUMMER)))
				.withMessageContaining("has no zone");
		}
	}

	@Test
	void leniencyAppliesToAGeneralPatternToo() {
		assertRead(lenient, Plain.class, "{'at':'2000-00-00 00:00:00'}",
				new Plain(Date.from(Instant.parse("1999-11-30T00:00:00Z"))));
	}

	private static void assertRead(PayloadApplication application, Class<?> type, String json, Object expected) {
		Ways.atRoot(application, type, json).allSatisfy((read) -> assertThat(read).isEqualTo(expected));
	}

	private static void assertRefused(PayloadApplication application, Class<?> type, String json, String... words) {
		Ways.atRoot(application, type, json).areRefused(words).hide("2026", "2000");
	}

	static class Times {

		@JsonFormat(pattern = PATTERN, timezone = "Europe/Berlin")
		public Date date;

		@JsonFormat(pattern = PATTERN, timezone = "Europe/Berlin")
		public Timestamp stamp;

		@JsonFormat(pattern = PATTERN, timezone = "Europe/Berlin")
		public Calendar calendar;

		@JsonFormat(pattern = "yyyy-MM-dd")
		public Date day;

		@JsonFormat(pattern = "YYYY-MM-dd")
		public Date weeks;

		@JsonFormat(pattern = PATTERN + " Z")
		public Date offset;

		@JsonFormat(pattern = "d MMM yyyy HH:mm z", locale = "en")
		public Date named;

		@JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'")
		public Date zulu;

		@JsonFormat(pattern = "yyyy-MM-dd HH:mm 'UTC'")
		public Date utc;

		@JsonFormat(pattern = "yyyyMMddHH", timezone = "UTC")
		public Date digits;

		@JsonFormat(pattern = "yyyy-MM-dd hh:mm", timezone = "UTC")
		public Date twelve;

		@JsonFormat(pattern = PATTERN, timezone = "UTC", lenient = OptBoolean.TRUE)
		public Date lenient;

		@JsonFormat(pattern = PATTERN)
		public LocalDateTime local;

		@JsonFormat(pattern = "dd.MM.yyyy", lenient = OptBoolean.TRUE)
		public LocalDate guessed;

		@JsonFormat(pattern = PATTERN, timezone = "UTC")
		public Instant instant;

	}

	record Plain(Date at) {
	}

	record Unzoned(@JsonFormat(pattern = PATTERN) Date at) {
	}

	record Nested(List<Unzoned> rows) {
	}

	record Eastern(@JsonFormat(pattern = "yyyy-MM-dd HH:mm 'GMT+8'") List<Calendar> at) {
	}

	static class UnzonedBean {

		private Timestamp at;

		@JsonFormat(pattern = PATTERN, lenient = OptBoolean.TRUE)
		public Timestamp getAt() {
			return this.at;
		}

		public void setAt(Timestamp at) {
			this.at = at;
		}

	}

	record Written(String room, @JsonIgnore @JsonFormat(pattern = PATTERN) Date seen,
			@JsonProperty(access = JsonProperty.Access.READ_ONLY) @JsonFormat(pattern = PATTERN) Date stored) {

		@JsonFormat(pattern = PATTERN)
		public Date getCreated() {
			return new Date(0);
		}

	}

}
