package io.gobridge.mqtt.route;

import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.convert.converter.Converter;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.messaging.handler.annotation.Header;

import static io.gobridge.mqtt.route.GuessedValueTests.warnings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the warnings about guessed values in user properties and topic variables. A value
 * is guessed if it converts, but perhaps not as the publisher meant, such as epoch
 * seconds read as milliseconds.
 */
@ExtendWith(OutputCaptureExtension.class)
class GuessedTextTests {

	@AutoClose
	private static PayloadApplication application;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			instant   | 1772359200          | early in 1970        | ChronoUnit.SECONDS
			instant   | 1772359200000000    | beyond the year 9999 | ChronoUnit.MICROS
			number    | 70F                 | its last letter      | Declare a String
			number    | 21 5                | the spaces in it     | Declare a String
			timestamp | 2026-07-01 07:17:52 | the zone of this JVM | Declare a LocalDateTime
			patterned | 2026-07-01T07:17Z   | the zone of this JVM | Declare a LocalDateTime
			iso       | 2026-07-01          | read as UTC          | LocalDate
			""")
	void aGuessIsAnnouncedOnceForEachPlace(String method, String text, String problem, String remedy,
			CapturedOutput output) {
		List<String> lines = warnings(output, () -> call(application, method, text));
		assertThat(lines).allSatisfy((line) -> assertThat(line).contains(problem, remedy).doesNotContain(text))
			.map((line) -> line.replaceAll(".* For (the .*?'), .*", "$1"))
			.containsExactly("the topic variable 'id'", "the user property 'property'", "the user property 'header'");
	}

	@Test
	void aGuessedValueReachesTheHandlerDespiteTheWarning(CapturedOutput output) throws Exception {
		call(application, "instant", "1772359200");
		Instant early = Instant.ofEpochMilli(1772359200);
		assertThat(this.handled).containsOnly(early, Optional.of(early));
		assertThat(output.getAll()).contains("early in 1970");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			instant   | 1772359200000
			instant   | 1970-01-21T00:00:00Z
			number    | -21.5
			number    | 1e3
			hex       | 0x1F
			local     | 2026-07-01
			formatted | 01.02.2026
			offset    | 2026-07-01T07:17:52.000-07:00
			""")
	void cleanTextCausesNoWarning(String method, String text, CapturedOutput output) {
		assertThat(warnings(output, () -> call(application, method, text))).isEmpty();
		assertThat(this.handled).isNotEmpty().doesNotContainNull();
	}

	/**
	 * A JSON payload with these values converts with a warning, but Spring's conversion
	 * from text refuses them.
	 */
	@ParameterizedTest
	@CsvSource({ "flag,2", "hex,21.9", "unit,1" })
	void valuesThatOnlyAPayloadWouldGuessAreRefused(String method, String text) {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> call(application, method, text));
	}

	@Test
	void aDateInTheFormOfTheLocaleIsAnnounced(CapturedOutput output) {
		LocaleContextHolder.setLocale(Locale.US);
		try {
			assertThat(warnings(output, () -> call(application, "local", "01/02/26")))
				.singleElement(InstanceOfAssertFactories.STRING)
				.contains("the user property 'property'", "@DateTimeFormat");
			assertThat(this.handled).containsOnly(LocalDate.of(2026, 1, 2));
		}
		finally {
			LocaleContextHolder.resetLocaleContext();
		}
	}

	@Test
	void guessesInAListABatchAndALambdaAreAnnounced(CapturedOutput output) {
		TestDelivery delivery = TestDelivery.of("dev/1772359200/state", "1")
			.with("times", "1772359200000")
			.with("times", "1772359200");
		List<MqttRouteHandler> handlers = List.of(application.route((route) -> route.handler(this, "several")),
				application.route((route) -> route.batchSize(2).handler(this, "batch")),
				application.route((route) -> route.handler(String.class,
						(payload, context) -> context.topicVariable("id", Instant.class))));
		for (MqttRouteHandler handler : handlers) {
			assertThat(warnings(output, () -> {
				handler.handle(delivery, new TestAcknowledgment());
				handler.handle(delivery, new TestAcknowledgment());
			})).singleElement(InstanceOfAssertFactories.STRING).contains("early in 1970");
		}
	}

	@Test
	void aGuessInABarePayloadWithoutJacksonIsAnnounced(CapturedOutput output) {
		PayloadReader reader = new PayloadReader(ApplicationConversionService.getSharedInstance(), List.of(), null);
		assertThat(warnings(output, () -> reader.read(TestDelivery.of("a", "1772359200"), Instant.class)))
			.singleElement(InstanceOfAssertFactories.STRING)
			.contains("For Instant in the payload", "early in 1970");
	}

	@Test
	void whatAConverterOfTheApplicationReadsIsNoGuess(CapturedOutput output) {
		try (PayloadApplication own = new PayloadApplication(List.of(Units.class))) {
			assertThat(warnings(output, () -> call(own, "number", "21 °C"))).isEmpty();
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
