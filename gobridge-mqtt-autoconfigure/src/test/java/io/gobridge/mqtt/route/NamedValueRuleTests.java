package io.gobridge.mqtt.route;

import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.convert.converter.Converter;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.messaging.handler.annotation.Header;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The rules for values hold for topic variables, user properties and headers. */
class NamedValueRuleTests {

	private static final Instant TIME = Instant.parse("2026-03-01T10:00:00Z");

	@AutoClose
	private static PayloadApplication application;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			instant   | 17723592000000000   | Declare a long
			number    | 70F                 | Declare a String
			number    | 21 5                | Declare a String
			number    | 1e999               | out of range
			timestamp | 2026-07-01 07:17:52 | spring.jackson.time-zone
			local     | 01/02/26            | @DateTimeFormat
			flag      | 2                   | boolean
			hex       | 21.9                | int
			unit      | 1                   | TimeUnit
			""")
	void ambiguousTextIsRefused(String method, String text, String remedy) {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> call(application, method, text))
			.withMessageContaining(remedy);
	}

	@ParameterizedTest
	@ValueSource(strings = { "1772359200", "1772359200000", "1772359200000000", "2026-03-01T10:00:00Z" })
	void aTimeIsReadInTheUnitOfItsDigits(String text) throws Exception {
		call(application, "instant", text);
		assertThat(this.handled).containsOnly(TIME, Optional.of(TIME));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			number    | -21.5      | -21.5
			number    | 1e3        | 1000.0
			hex       | 0x1F       | 31
			hex       | 20.0       | 20
			local     | 2026-07-01 | 2026-07-01
			formatted | 01.02.2026 | 2026-02-01
			unit      | seconds    | SECONDS
			""")
	void cleanTextIsRead(String method, String text, String value) throws Exception {
		call(application, method, text);
		assertThat(this.handled).map(String::valueOf).containsOnly(value);
	}

	@ParameterizedTest
	@CsvSource({ "patterned,2026-07-01T07:17Z", "iso,2026-07-01", "offset,2026-07-01T07:17:52.000-07:00" })
	void aPatternOfTheApplicationWins(String method, String text) throws Exception {
		call(application, method, text);
		assertThat(this.handled).isNotEmpty().doesNotContainNull();
	}

	@Test
	void aTimestampReadsATimeWithItsOffset() throws Exception {
		call(application, "timestamp", "2026-03-01T05:00:00-05:00");
		assertThat(this.handled).containsOnly(Timestamp.from(TIME));
	}

	@Test
	void theRulesHoldInAListABatchAndALambda() throws Exception {
		TestDelivery delivery = TestDelivery.of("dev/1772359200/state", "1")
			.with("times", "1772359200000")
			.with("times", "1772359200");
		for (MqttRouteHandler handler : List.of(application.route((route) -> route.handler(this, "several")),
				application.route((route) -> route.batchSize(2).handler(this, "batch")),
				application.route((route) -> route.handler(String.class,
						(payload, context) -> note(context.topicVariable("id", Instant.class)))))) {
			handler.handle(delivery, new TestAcknowledgment());
		}
		assertThat(this.handled).containsExactly(List.of(TIME, TIME), List.of(TIME), TIME);
	}

	@Test
	void aConverterOfTheApplicationReadsWhatIsRefused() throws Exception {
		try (PayloadApplication own = new PayloadApplication(List.of(Units.class))) {
			call(own, "number", "21 °C");
			assertThat(this.handled).containsOnly(21.0);
		}
	}

	private void call(PayloadApplication target, String method, String text) throws Exception {
		MqttRouteHandler handler = target.route((route) -> route.handler(this, method));
		TestDelivery delivery = TestDelivery.of("dev/" + text.replace('/', '_') + "/state", "")
			.with("property", text)
			.with("header", text);
		handler.handle(delivery, new TestAcknowledgment());
		handler.handle(delivery, new TestAcknowledgment());
	}

	private void note(Object... values) {
		this.handled.addAll(Arrays.asList(values));
	}

	void instant(@TopicVariable Instant id, @UserProperty Optional<Instant> property,
			@Header Optional<Instant> header) {
		note(id, property, header);
	}

	void number(@TopicVariable double id, @UserProperty Double property, @Header double header) {
		note(id, property, header);
	}

	void timestamp(@TopicVariable Timestamp id, @UserProperty Timestamp property, @Header Timestamp header) {
		note(id, property, header);
	}

	void patterned(@TopicVariable @DateTimeFormat(pattern = "yyyy-MM-dd'T'HH:mm'Z'") Date id,
			@UserProperty @DateTimeFormat(pattern = "yyyy-MM-dd'T'HH:mm'Z'") Calendar property,
			@Header @DateTimeFormat(pattern = "yyyy-MM-dd'T'HH:mm'Z'") Date header) {
		note(id, property, header);
	}

	void iso(@TopicVariable @DateTimeFormat(iso = DateTimeFormat.ISO.DATE) Date id,
			@UserProperty @DateTimeFormat(iso = DateTimeFormat.ISO.DATE) Date property,
			@Header @DateTimeFormat(iso = DateTimeFormat.ISO.DATE) Date header) {
		note(id, property, header);
	}

	void offset(@TopicVariable @DateTimeFormat(iso = DateTimeFormat.ISO.DATE_TIME) Date id,
			@UserProperty @DateTimeFormat(pattern = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX") Date property) {
		note(id, property);
	}

	void hex(@TopicVariable int id) {
		note(id);
	}

	void flag(@UserProperty boolean property) {
		note(property);
	}

	void unit(@UserProperty TimeUnit property) {
		note(property);
	}

	void local(@UserProperty LocalDate property) {
		note(property);
	}

	void formatted(@UserProperty @DateTimeFormat(pattern = "dd.MM.yyyy") LocalDate property) {
		note(property);
	}

	void several(@Header List<Instant> times) {
		note(times);
	}

	void batch(@TopicVariable List<Instant> id) {
		note(id);
	}

	static class Units implements Converter<String, Double> {

		@Override
		public Double convert(String text) {
			return Double.valueOf(text.replace("°C", ""));
		}

	}

}
