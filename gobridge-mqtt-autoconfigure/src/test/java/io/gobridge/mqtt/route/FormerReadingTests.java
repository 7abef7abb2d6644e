package io.gobridge.mqtt.route;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.gson.annotations.SerializedName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import org.springframework.format.annotation.DateTimeFormat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that the settings and annotations of an application win over the rules for
 * values. They include each way to a former reading that the upgrade step names.
 */
class FormerReadingTests {

	private static final String OFFSET = "'2026-03-01T20:48:29-05:00'";

	private static final List<Carrier> CARRIERS = List.of(Carrier.RECORD, Carrier.SETTERS, Carrier.BATCH, Carrier.CBOR,
			Carrier.BARE);

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of());

	@Test
	void aSettingWinsEvenIfItIsJacksonsDefault() throws Exception {
		try (PayloadApplication application = withUpgradeSettings(
				"spring.jackson.datatype.datetime.read-date-timestamps-as-nanoseconds=true",
				"spring.jackson.datatype.enum.fail-on-numbers-for-enums=false",
				"spring.jackson.deserialization.accept-float-as-int=true",
				"spring.jackson.datatype.datetime.adjust-dates-to-context-time-zone=true",
				"spring.jackson.deserialization.accept-single-value-as-array=false")) {
			assertRead(application, Instant.class, "1772359200123", "+58133-10-29T16:02:03Z");
			assertRead(application, Date.class, "1772359200", "1970-01-21T12:19:19.200Z");
			assertRead(application, Carrier.Power.class, "1", "OFF");
			assertRead(application, Long.class, "21.9", "21");
			assertRead(application, OffsetDateTime.class, OFFSET, "2026-03-02T01:48:29Z");
			assertRead(application, ZonedDateTime.class, OFFSET, "2026-03-02T01:48:29Z");
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> application.convert(Carrier.generic(List.class, Room.class), "{'room':'hall'}"));
		}
	}

	@Test
	void theZoneUtcReadsTimesAsBefore() throws Exception {
		try (PayloadApplication application = withUpgradeSettings("spring.jackson.time-zone=UTC")) {
			assertRead(application, LocalDateTime.class, "'2026-07-01T14:15:00Z'", "2026-07-01T14:15");
			assertRead(application, Date.class, "'2026-03-01T11:00:00'", "2026-03-01T11:00:00Z");
		}
	}

	@Test
	void otherSettingsWinToo() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(),
				"spring.jackson.datatype.datetime.read-date-timestamps-as-nanoseconds=false",
				"spring.jackson.date-format=dd.MM.yyyy HH:mm", "spring.jackson.time-zone=UTC",
				"spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true",
				"spring.jackson.deserialization.fail-on-null-for-primitives=false",
				"spring.jackson.json.read.allow-non-numeric-numbers=true")) {
			assertRead(application, Instant.class, "1772359200", "1970-01-21T12:19:19.200Z");
			assertRead(application, Date.class, "'01.03.2026 11:00'", "2026-03-01T11:00:00Z");
			assertThat(Carrier.RECORD.read(application, Carrier.Power.class, "'on'")).isEqualTo(Carrier.Power.ON);
			assertThat(Carrier.RECORD.read(application, Carrier.Power.class, "'toggle'")).isNull();
			assertThat(application.convert(Climate.class, "{'battery':80}")).isEqualTo(new Climate(0, 80));
			assertThat(application.convert(Climate.class, "{'celsius':nan}")).isEqualTo(new Climate(Double.NaN, null));
			assertThat(application.convert(Climate.class, "{'celsius':-Infinity}"))
				.isEqualTo(new Climate(Double.NEGATIVE_INFINITY, null));
		}
	}

	@Test
	void noSettingDropsASecondValue() throws Exception {
		try (PayloadApplication application = withUpgradeSettings("spring.jackson.use-jackson2-defaults=true")) {
			String two = "{'room':'hall'}\n{'room':'attic'}";
			byte[] one = Carrier.cbor("{'room':'hall'}").payload();
			byte[] both = Arrays.copyOf(one, 2 * one.length);
			System.arraycopy(one, 0, both, one.length, one.length);
			List<Callable<Object>> ways = List.of(() -> application.convert(Room.class, two),
					() -> application.convert(RoomBean.class, two), () -> application.convert(JsonNode.class, two),
					() -> Carrier.batch(application, Room.class, two), () -> application.convert(Room.class,
							TestDelivery.of("dev/7/state", both).withContentType("application/cbor")));
			assertThat(ways)
				.allSatisfy((way) -> assertThatExceptionOfType(MqttConversionException.class).isThrownBy(way::call));
			assertThat(application.convert(Room.class, "{'room':'hall'}\r\n")).isEqualTo(new Room("hall"));
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			seconds  | 1772359200123         | +58133-10-29T16:02:03Z
			millis   | 1772359200            | 1970-01-21T12:19:19.200Z
			position | 1                     | OFF
			ordered  | 1                     | HIGH
			pattern  | '01.03.2026 11:00'    | 2026-03-01T11:00:00Z
			zoned    | '2026-03-01T11:00:00' | 2026-03-01T10:00:00Z
			digits   | '2026030111'          | 2026-03-01T11:00:00Z
			local    | '2026-07-01T14:15:00Z' | 2026-07-01T14:15
			""")
	void anAnnotationWins(String property, String sent, String expected) throws Exception {
		Object read = APPLICATION.convert(Annotated.class, "{'" + property + "':" + sent + "}");
		assertThat(Carrier.show(Annotated.class.getField(property).get(read))).isEqualTo(expected);
	}

	@Test
	void anIgnoredMemberIsLeftOut() throws Exception {
		assertThat(APPLICATION.convert(Ignoring.class, "{'room':'hall','Time':'noon','tmp':21.5}"))
			.isEqualTo(new Ignoring("hall", null, null));
	}

	@Test
	void aWiderTypeHoldsTheValue() throws Exception {
		assertRead(APPLICATION, Integer.class, "-1", "-1");
		assertRead(APPLICATION, Integer.class, "200", "200");
		assertThat(Carrier.TOPIC_VARIABLE.read(APPLICATION, String.class, "70F")).isEqualTo("70F");
	}

	@Test
	void aPatternReadsTheDateOfAUserProperty() throws Exception {
		assertThat(APPLICATION.call("pattern", TestDelivery.of("dev/7/state", "x").with("day", "1/2/26"),
				(route, sink) -> route.handler(new Days(sink), "handle")))
			.isEqualTo(LocalDate.of(2026, 1, 2));
	}

	private static PayloadApplication withUpgradeSettings(String... settings) throws IOException {
		assertThat(Files.readString(Path.of("../CHANGELOG.md"))).contains(settings);
		return new PayloadApplication(List.of(), settings);
	}

	private static void assertRead(PayloadApplication application, Class<?> type, String sent, String expected)
			throws Exception {
		for (Carrier carrier : CARRIERS) {
			assertThat(Carrier.show(carrier.read(application, type, sent))).as("%s into %s in %s", sent, type, carrier)
				.isEqualTo(expected);
		}
	}

	record Room(String room) {
	}

	static class RoomBean {

		public String room;

	}

	record Climate(double celsius, Integer battery) {
	}

	@JsonIgnoreProperties({ "Time", "tmp" })
	record Ignoring(String room, String time, @SerializedName("tmp") Double celsius) {
	}

	@JsonFormat(shape = JsonFormat.Shape.NUMBER)
	enum Level {

		LOW, HIGH

	}

	static class Annotated {

		@JsonFormat(with = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
		public Instant seconds;

		@JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
		public Instant millis;

		@JsonFormat(shape = JsonFormat.Shape.NUMBER)
		public Carrier.Power position;

		public Level ordered;

		@JsonFormat(pattern = "dd.MM.yyyy HH:mm", timezone = "UTC")
		public Date pattern;

		@JsonFormat(timezone = "Europe/Berlin")
		public Date zoned;

		@JsonFormat(pattern = "yyyyMMddHH", timezone = "UTC")
		public Date digits;

		@JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ss'Z'")
		public LocalDateTime local;

	}

	record Days(Consumer<Object> sink) {

		void handle(@UserProperty @DateTimeFormat(pattern = "M/d/yy") LocalDate day) {
			this.sink.accept(day);
		}

	}

}
