package io.gobridge.mqtt.route;

import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.handler.annotation.Header;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests payloads that are easily misread. Each is either read as its publisher meant it,
 * or causes an error whose advice works.
 */

class MisreadPayloadTests {

	private static final String MILLIS_KEY = "spring.jackson.datatype.datetime.read-date-timestamps-as-nanoseconds=false";

	private static final String PRIMITIVES_KEY = "spring.jackson.deserialization.fail-on-null-for-primitives=false";

	private static final String NAN_KEY = "spring.jackson.json.read.allow-non-numeric-numbers=true";

	private static final Instant TIME = Instant.parse("2026-03-04T10:15:00Z");

	private static PayloadApplication plain;

	/** An application with the Jackson properties that the errors advise. */
	private static PayloadApplication advised;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		plain = new PayloadApplication(List.of());
		advised = new PayloadApplication(List.of(), MILLIS_KEY, PRIMITIVES_KEY, NAN_KEY);
	}

	@AfterAll
	static void stop() {
		plain.close();
		advised.close();
	}

	@Test
	void millisecondsAreReadWithAndWithoutTheirSetting() throws Exception {
		TestDelivery delivery = of("{\"time\":1772619300000}");
		assertThat(plain.read(Event.class, delivery)).isEqualTo(new Event(TIME));
		assertThat(advised.read(Event.class, delivery)).isEqualTo(new Event(TIME));
		assertThat(plain.read(MillisEvent.class, delivery)).isEqualTo(new MillisEvent(TIME));
	}

	@ParameterizedTest
	@MethodSource
	void millisecondsAreReadInEveryPlace(Class<?> type, String payload) throws Exception {
		assertThat(advised.read(type, of(payload)).toString()).contains("2026-03-04T10:15");
		assertThat(plain.read(type, of(payload)).toString()).contains("2026-03-04T10:15");
	}

	static Stream<Arguments> millisecondsAreReadInEveryPlace() {
		return Stream.of(arguments(Instant.class, "1772619300000"), arguments(Instant.class, "+1772619300000"),
				arguments(OffsetDateTime.class, "1772619300000"), arguments(ZonedDateTime.class, "\"1772619300000\""),
				arguments(Log.class, "{\"events\":{\"a\":[{\"time\":1772619300000}]}}"),
				arguments(Log.class, "{\"last\":1772619300000}"));
	}

	@Test
	void theDigitsOfANumberGiveItsUnit() throws Exception {
		assertThat(plain.readAll(Instant.class, of("1772619300000000"), of("1772619300000000000"), of("1.7726193E12")))
			.containsOnly(TIME);
		assertThat(plain.read(Instant.class, of("1772619300000.5"))).isEqualTo(TIME.plusNanos(500_000));
		assertThat(plain.read(Instant.class, of("9999999999999999999")))
			.isEqualTo(Instant.ofEpochSecond(9_999_999_999L, 999_999_999));
		assertThat(plain.read(Date.class, of("1772619300"))).isEqualTo(Date.from(TIME));
		assertThat(plain.read(Timestamp.class, of("1772619300000000"))).isEqualTo(Timestamp.from(TIME));
		assertThat(((Calendar) plain.read(Calendar.class, of("1772619300000000000"))).toInstant()).isEqualTo(TIME);
	}

	@Test
	void otherNumbersAndTextKeepTheirReading() throws Exception {
		assertThat(plain.readAll(Instant.class, of("1772619300.25"), of("0"), of("2000000"),
				of("\"+58142-01-26T02:00:00Z\"")))
			.containsExactly(TIME.plusMillis(250), Instant.EPOCH, Instant.ofEpochSecond(2000000),
					Instant.parse("+58142-01-26T02:00:00Z"));
		assertThat(plain.read(Date.class, of("20"))).isEqualTo(new Date(20));
		assertThat(plain.read(LocalDate.class, of("20516"))).isEqualTo(LocalDate.of(2026, 3, 4));
		assertThat(plain.read(Event.class, of("{}"))).isEqualTo(new Event(null));
	}

	@ParameterizedTest
	@CsvSource({ "java.time.Instant,253402300799", "java.time.Instant,177261930000000000", "java.time.Instant,1e100",
			"java.time.Instant,1e99999", "java.time.LocalDateTime,1772619300", "java.time.LocalDate,1772619300",
			"java.time.LocalDate,1772619300000" })
	void aNumberThatIsNoTimeNamesALong(Class<?> type, String time) {
		assertThat(failure(plain, type.arrayType(), "[" + time + "]")).containsIgnoringCase("declare a long")
			.doesNotContain(time);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			一楼 | GBK          | application/json; charset=GBK
			一楼 | GBK          | application/vnd.room+json;Charset="gb2312"
			一楼 | GB18030      | application/ld+json; profile=https://example.org/a; charset=GB18030
			一楼 | GBK          | text/json; charset=cp936
			一階 | ISO-2022-JP  | application/json; charset=ISO-2022-JP
			表示 | Shift_JIS    | application/json; charset=Shift_JIS
			창치 | EUC-KR       | application/json; charset=EUC-KR
			Бё   | windows-1251 | application/json; charset=windows-1251
			一楼 | UTF-8        | application/json; charset=x-unknown
			""")
	void jsonIsReadInItsDeclaredCharset(String name, String charset, String contentType) throws Exception {
		assertThat(plain.read(Room.class, room(name, charset, contentType))).isEqualTo(new Room(name));
	}

	@Test
	void repliesKeyDocumentsAndSpringsConverterUseTheDeclaredCharset() throws Exception {
		TestDelivery delivery = room("一楼", "GBK", "application/json; charset=GBK");
		JsonPayloadFormat json = new JsonPayloadFormat(JsonMapper.shared());
		PayloadReader reader = new PayloadReader(new DefaultConversionService(), List.of(), json);
		assertThat(reader.read(delivery, Room.class)).isEqualTo(new Room("一楼"));
		assertThat(reader.read(delivery, Map.class)).isEqualTo(Map.of("name", "一楼"));
		assertThat(new PayloadReader(new DefaultConversionService(), List.of(new JacksonJsonMessageConverter()), json)
			.read(delivery, Room.class)).isEqualTo(new Room("一楼"));
	}

	@Test
	void anUnknownCharsetFailsWhatIsNotUtf8() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> plain.read(Room.class, room("厨房", "GBK", "application/json; charset=x-unknown")))
			.withMessageContaining("not valid UTF-8");
	}

	@ParameterizedTest
	@MethodSource
	void aMissingPrimitiveNamesItsWrapperAndTheKey(Class<?> type, String payload, String advice, Object zero)
			throws Exception {
		assertThat(failure(plain, type, payload)).contains(advice, PRIMITIVES_KEY);
		assertThat(advised.read(type, of(payload))).isEqualTo(zero);
	}

	static Stream<Arguments> aMissingPrimitiveNamesItsWrapperAndTheKey() {
		return Stream.of(arguments(Uplink.class, "{\"adr\":true}", "Integer (Int? in Kotlin)", new Uplink(0, true)),
				arguments(Uplink.class, "{\"fCnt\":null,\"adr\":true}", "Integer", new Uplink(0, true)),
				arguments(Uplink.class, "{\"fCnt\":1}", "Boolean", new Uplink(1, false)),
				arguments(Reading.class, "{\"t\":\"\"}", "Double", new Reading(0, null)),
				arguments(long[].class, "[1,null]", "Long", new long[] { 1, 0 }));
	}

	@Test
	void aWrapperTakesAMissingValue() throws Exception {
		assertThat(plain.readAll(Counter.class, of("{}"), of("{\"fCnt\":null}"))).containsOnly(new Counter(null));
	}

	@Test
	void aRequiredPropertyIsReportedAsMissing() {
		assertThat(failure(plain, Required.class, "{}")).contains("missing or null", "'fCnt'");
	}

	@ParameterizedTest
	@CsvSource({ "nan,NaN", "-nan,NaN", "NAN,NaN", "NaN,NaN", "-nan(ind),NaN", "inf,Infinity", "INF,Infinity",
			"-inf,-Infinity", "Infinity,Infinity", "-Infinity,-Infinity", "-infinity,-Infinity" })
	void theKeyForNanWorksInEverySpelling(String spelling, double value) throws Exception {
		String payload = "{\"note\":\"nan \\\" inf ü\",\"t\":" + spelling + "}";
		assertThat(failure(plain, Reading.class, payload)).contains(NAN_KEY);
		assertThat(advised.readAll(Reading.class, of(payload), of(payload + "\0")))
			.containsOnly(new Reading(value, "nan \" inf ü"));
		assertThat(advised.read(double.class, of(spelling))).isEqualTo(value);
	}

	@ParameterizedTest
	@ValueSource(strings = { "nan", "NaN", "-inf" })
	void aBareNanNamesTheKey(String payload) {
		assertThat(failure(plain, double.class, payload)).contains(NAN_KEY);
	}

	@ParameterizedTest
	@ValueSource(strings = { "nan", "NaN", "inf" })
	void nanNeverBecomesZero(String spelling) {
		for (Class<?> type : List.of(int[].class, Long[].class, BigDecimal[].class)) {
			assertThat(failure(advised, type, "[" + spelling + "]")).contains("Declare a double");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "{\"type\":\"dim\",\"level\":NaN}", "{\"level\":NaN,\"type\":\"dim\"}",
			"{\"level\":-inf,\"type\":\"dim\"}" })
	void nanDoesNotBecomeZeroBeforeOrAfterATypeId(String payload) {
		assertThat(failure(advised, Command.class, payload)).contains("Declare a double");
	}

	@Test
	void aWordThatOnlyBeginsWithInfIsNotReadAsInfinity() {
		assertThat(failure(advised, Reading.class, "{\"t\":info}")).contains("text without quotes");
	}

	@Test
	void theValuesOfAHeaderAreConverted() throws Exception {
		MqttRouteHandler handler = plain.route((route) -> route.handler(this, "limits"));
		handler.handle(of("").with("limits", "1.5").with("limits", "2.5"), new TestAcknowledgment());
		List<BigDecimal> limits = List.of(new BigDecimal("1.5"), new BigDecimal("2.5"));
		assertThat(this.handled).containsExactly(limits, Optional.of(limits), List.of("1.5", "2.5"));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(
					() -> handler.handle(of("").with("limits", "1").with("limits", "secret"), new TestAcknowledgment()))
			.withMessageContaining("'limits'")
			.withMessageNotContaining("secret");
	}

	void limits(@Header("limits") List<BigDecimal> limits, @Header("limits") Optional<List<BigDecimal>> optional,
			@Header("limits") List<String> texts) {
		this.handled.addAll(List.of(limits, optional, texts));
	}

	private static String failure(PayloadApplication application, Class<?> type, String payload) {
		return assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> application.read(type, of(payload)))
			.actual()
			.getMessage();
	}

	private static TestDelivery of(String payload) {
		return TestDelivery.of("dev/7/state", payload.getBytes(StandardCharsets.UTF_8));
	}

	private static TestDelivery room(String name, String charset, String contentType) {
		return TestDelivery.of("dev/7/state", ("{\"name\":\"" + name + "\"}").getBytes(Charset.forName(charset)))
			.withContentType(contentType);
	}

	record Event(Instant time) {
	}

	record MillisEvent(@JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS) Instant time) {
	}

	record Log(Map<String, List<Event>> events, Optional<Instant> last) {
	}

	record Room(String name) {
	}

	record Uplink(int fCnt, boolean adr) {
	}

	record Counter(Integer fCnt) {
	}

	record Required(@JsonProperty(required = true) int fCnt) {
	}

	record Reading(double t, String note) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonSubTypes(@JsonSubTypes.Type(value = Dim.class, name = "dim"))
	interface Command {

	}

	record Dim(int level) implements Command {
	}

}
