package io.gobridge.mqtt.route;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.gobridge.mqtt.route.result.ReturnValues;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.converter.Converter;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests converting the untidy payloads that real devices send: bare values, padding,
 * wrong content types and other charsets.
 */
@ExtendWith(OutputCaptureExtension.class)
class DevicePayloadTests {

	private static final String TOPIC = "dev/7/state";

	private static final String JSON = "{\"celsius\":21.5,\"room\":\"Küche\"}";

	private static final Reading READING = new Reading(21.5, "Küche");

	private static final Instant TIME = Instant.parse("2026-01-05T10:00:00Z");

	private static final UUID ID = UUID.fromString("123e4567-e89b-12d3-a456-426614174000");

	private static final String ENUM_KEY = "spring.jackson.datatype.enum.fail-on-numbers-for-enums=true";

	private static final String FRACTION_KEY = "spring.jackson.deserialization.accept-float-as-int=false";

	@AutoClose
	private static PayloadApplication application;

	private final Handlers handlers = new Handlers();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of());
	}

	@ParameterizedTest(name = "{index}: {0}")
	@MethodSource({ "bareValues", "labelsAndPadding", "charsets" })
	void convertsAsTheCleanFormDoes(Class<?> type, TestDelivery delivery, Object expected) throws Exception {
		assertThat(application.read(type, delivery)).isEqualTo(expected);
	}

	static Stream<Arguments> bareValues() {
		return Stream.of(arguments(Power.class, of("ON"), Power.ON), arguments(Power.class, of("on"), Power.ON),
				arguments(Power.class, of(" Off\r\n"), Power.OFF), arguments(Power.class, of("\uFEFFON\0"), Power.ON),
				arguments(Presence.class, of("Online"), Presence.ONLINE),
				arguments(Presence.class, of("not-reachable"), Presence.NOT_REACHABLE),
				arguments(Presence.class, of("zzz"), Presence.ASLEEP), arguments(boolean.class, of("ON"), true),
				arguments(Boolean.class, of("True"), true), arguments(Boolean.class, of("no"), false),
				arguments(double.class, of("+21.5"), 21.5), arguments(double.class, of(".5"), 0.5),
				arguments(int.class, of("010"), 10), arguments(int.class, of("0x1F"), 31),
				arguments(BigDecimal.class, of("+21.50"), new BigDecimal("21.50")),
				arguments(double.class, of("21.5", "text/plain"), 21.5),
				arguments(Power.class, of("ON", "application/json"), Power.ON),
				arguments(UUID.class, of(ID.toString()), ID), arguments(Instant.class, of(TIME.toString()), TIME),
				arguments(Instant.class, of("2026-01-05 10:00:00Z"), TIME),
				arguments(Instant.class, of("2026-01-05T11:00:00+01:00"), TIME),
				arguments(Instant.class, of("" + TIME.getEpochSecond(), "text/plain"), TIME),
				arguments(LocalDateTime.class, of("2026-01-05 10:00:00"), LocalDateTime.of(2026, 1, 5, 10, 0)),
				arguments(Instant.class, of("+" + TIME.getEpochSecond()), TIME),
				arguments(LocalDate.class, of("2026-01-05"), LocalDate.of(2026, 1, 5)),
				arguments(Duration.class, of("5s"), Duration.ofSeconds(5)),
				arguments(Serial.class, of("a-1"), new Serial("A-1")));
	}

	static Stream<Arguments> labelsAndPadding() {
		return Stream
			.concat(Stream
				.of("JSON", "json; charset=utf-8", "text/plain", "Text/Plain;charset=UTF-8", "application/octet-stream",
						"application/x-json")
				.map((label) -> of(JSON, label)),
					Stream.of(of(JSON + "\0"), of(JSON + "\r\n\0\0\0"), of(JSON + "\0", "text/plain")))
			.map((delivery) -> arguments(Reading.class, delivery, READING));
	}

	static Stream<Arguments> charsets() {
		return Stream.of(arguments(String.class, encoded("Küche", "ISO-8859-1", "text/plain"), "Küche"),
				arguments(String.class, encoded("21 €", "windows-1252", "text/csv"), "21 €"),
				arguments(String.class, encoded("ON", "UTF-16LE", "text/plain"), "ON"),
				arguments(String.class, encoded("关", "UTF-16LE", "text/plain"), "关"),

				arguments(String.class, of("\uFEFFON"), "ON"),
				arguments(String.class,
						of("\uFEFFKüche", StandardCharsets.UTF_16LE).withContentType("text/plain;charset=utf-16"),
						"Küche"),
				arguments(Power.class, encoded("ON", "UTF-16LE", "text/plain"), Power.ON),
				arguments(Reading.class, encoded(JSON, "ISO-8859-1", "application/json"), READING),
				arguments(Reading.class, encoded(JSON + "\0", "UTF-16LE", "JSON"), READING));
	}

	@Test
	void onlyAKnownCharsetOfTheContentTypeReplacesUtf8() throws Exception {
		assertThat(application.read(String.class, of("Küche", "text/plain; charset=ISO-8859-1"))).isEqualTo("KÃ¼che");
		assertThat(application.read(String.class, of("Küche", "text/plain; charset=utf8mb4"))).isEqualTo("Küche");
		assertThat(application.read(String.class, of(" ON\n\0"))).isEqualTo(" ON\n\0");

	}

	@Test
	void jacksonReadsABareNumber() throws Exception {
		assertThat(application.read(Duration.class, of("30"))).isEqualTo(Duration.ofSeconds(30));
		assertThat(application.read(Tolerant.class, of("21.0"))).isEqualTo(new Tolerant(21));
	}

	@ParameterizedTest(name = "{index}: {2}")
	@MethodSource
	void failsWithItsCauseAndWithoutThePayload(Class<?> type, TestDelivery delivery, String cause) {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> application.read(type, delivery))
			.withMessageContaining(cause)
			.withMessageNotContainingAny("secret", "\n")
			.withNoCause();
	}

	static Stream<Arguments> failsWithItsCauseAndWithoutThePayload() throws IOException {
		ByteArrayOutputStream gzip = new ByteArrayOutputStream();
		try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
			out.write(JSON.getBytes(StandardCharsets.UTF_8));
		}
		TestDelivery compressed = TestDelivery.of(TOPIC, gzip.toByteArray());
		return Stream.of(arguments(Reading.class, compressed, "gzip"), arguments(String.class, compressed, "gzip"),
				arguments(Reading.class, of("{\"room\":\"secret ü\"}", StandardCharsets.ISO_8859_1), "charset"),
				arguments(String.class, of("secret ü", StandardCharsets.ISO_8859_1), "charset"),
				arguments(Reading.class, of("\uFEFF" + JSON, StandardCharsets.UTF_16LE), "charset"),
				arguments(Reading.class, of("{\"celsius\":NaN}"), "NaN"),
				arguments(Reading.class, of("{\"celsius\":nan}"), "NaN"), arguments(double.class, of("NaN"), "NaN"),
				arguments(Reading.class, of(JSON + "\n" + JSON), "more than one document"),
				arguments(JsonNode.class, of("[".repeat(600) + "]".repeat(600)), "nesting depth"),
				arguments(Reading.class, of("{\"room\":\"secret"), "cut off"),
				arguments(Reading.class, of("{'room':'secret'}"), "single quotes"),
				arguments(Reading.class, of("{secret:1}"), "without quotes"),
				arguments(Reading.class, of("{\"celsius\":1,}"), "trailing comma"),
				arguments(Reading.class, of("<secret/>"), "XML"),
				arguments(Reading.class, of(JSON + "\0secret"), "not valid JSON"),
				arguments(Reading.class, of("\r\n"), "white space"),
				arguments(Reading.class, of("{\"room\":\"secret\"}"), "missing or null"),
				arguments(Reading.class, of("[" + JSON + "]"), "an array"),
				arguments(Reading.class, of("\"{secret}\""), "not a valid Reading"),
				arguments(Reading.class, of("{\"celsius\":\"secret\"}"), "not a valid double"),
				arguments(Event.class, of("{\"at\":\"05.01.2026 10:00:00Z\"}"), "ISO 8601"),
				arguments(Instant.class, of("2026-01-05T10:00:00"), "offset"),
				arguments(LocalDate.class, of("01/02/26"), "ISO 8601"),
				arguments(Power.class, of("secret"), "none of [ON, OFF]"),
				arguments(boolean.class, of("secret"), "not a valid boolean"),
				arguments(int.class, of("1 2"), "not one number"), arguments(double.class, of("21,5"), "decimal point"),
				arguments(double.class, of("70F"), "unit"), arguments(byte.class, of("+300"), "does not fit a byte"),
				arguments(short.class, of("+70000"), "out of range"), arguments(int.class, of("null"), "empty payload"),
				// The next three must fail, although Spring's conversion service would
				// accept any text for their types.
				arguments(Command.class, of("secret"), "not valid JSON"),
				arguments(List.class, of("secret,b"), "not valid JSON"),
				arguments(JsonNode.class, of("secret", "text/plain"), "not valid JSON"),
				arguments(int.class, of("1", "application/cbor\nforged"), "'application/cbor\\u000Aforged'"));
	}

	@Test
	void numbersThatLoseNothingCauseNoWarning(CapturedOutput output) throws Exception {
		assertThat(application.read(long.class, of("21.0"))).isEqualTo(21L);
		assertThat(application.read(Level.class, of("1"))).isEqualTo(Level.HIGH);
		assertThat(application.read(Presence.class, of("\"0\""))).isEqualTo(Presence.ONLINE);
		assertThat(output.getAll()).doesNotContain("spring.jackson");
	}

	@Test
	void theKeysOfTheMessagesWork() throws Exception {
		try (PayloadApplication strict = new PayloadApplication(List.of(), ENUM_KEY, FRACTION_KEY,
				"spring.jackson.json.read.allow-non-numeric-numbers=true")) {
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> strict.read(Power.class, of("1")));
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> strict.read(long.class, of("21.9")));
			assertThat(strict.read(Reading.class, of("{\"celsius\":NaN}"))).isEqualTo(new Reading(Double.NaN, null));
		}
	}

	@Test
	void theLengthLimitOfTheMapperApplies() throws Exception {
		String large = "{\"celsius\":1,\"room\":\"" + "x".repeat(4000) + "\"}";
		try (PayloadApplication limited = new PayloadApplication(List.of(Limited.class))) {
			for (TestDelivery delivery : List.of(of(large), of(large + "\0"), of(large, "text/plain"),
					of(JSON + " ".repeat(4000)))) {
				assertThatExceptionOfType(MqttConversionException.class)
					.isThrownBy(() -> limited.read(Reading.class, delivery))
					.withMessageContaining("Document length");
			}
			assertThat(limited.readAll(Reading.class,
					Stream.generate(() -> of(JSON)).limit(99).toArray(TestDelivery[]::new)))
				.containsOnly(READING);
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { ConverterBean.class, ConversionServiceBean.class })
	void aConverterOfTheApplicationGetsNumbersToo(Class<?> configuration, CapturedOutput output) throws Exception {
		try (PayloadApplication own = new PayloadApplication(List.of(configuration))) {
			assertThat(own.readAll(Power.class, of("1"), of("an"), of("1\0", "text/csv"), of("\"an\""), of("\"ON\"")))
				.containsOnly(Power.ON);
			assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> own.read(Power.class, of("off")))
				.withMessageContaining("Converter threw IllegalArgumentException");
			own.route((route) -> route.handler(this.handlers, "power"))
				.handle(TestDelivery.of("dev/an/state", ""), new TestAcknowledgment());
			assertThat(this.handlers.value).isEqualTo(Power.ON);
			assertThat(own.read(Instant.class, of("" + TIME.getEpochSecond()))).isEqualTo(TIME);
			assertThat(output.getAll()).doesNotContain(ENUM_KEY);
		}
	}

	@Test
	void messageConvertersGetMislabelledPayloadsOfTheirType() throws Exception {
		try (PayloadApplication own = new PayloadApplication(List.of(MessageConverters.class))) {
			assertThat(own.readAll(Command.class, of("{}", "application/json"), of("{}", "JSON"),
					of("{}\0", "application/octet-stream"), of("{}", "text/plain")))
				.containsExactly(new Command("json {}"), new Command("json {}"), new Command("json {}"),
						new Command("plain {}"));
			assertThat(own.read(Reading.class, of(JSON, "JSON"))).isEqualTo(READING);
			assertThat(own.read(Power.class, of("on", "text"))).isEqualTo(Power.ON);
		}
	}

	@Test
	void everyKindOfParameterTakesBareValues() throws Exception {
		call("message", of("on"));
		assertThat(this.handlers.value).isEqualTo(Power.ON);
		call("optional", of("on"));
		assertThat(this.handlers.value).isEqualTo(Optional.of(Power.ON));
		application.route((route) -> route.batchSize(2).handler(this.handlers, "batch"))
			.handle(of("on"), new TestAcknowledgment());
		assertThat(this.handlers.value).isEqualTo(List.of(Power.ON));
	}

	@ParameterizedTest
	@ValueSource(strings = { "careless", "carelessFuture", "carelessMono" })
	void aHandlerThatTripsOverAnEmptyPayloadFailsConversion(String method) {
		for (String payload : List.of("", "null")) {
			assertThat(failure(method, of(payload))).isInstanceOf(MqttConversionException.class)
				.hasMessageContainingAll("empty payload", "DevicePayloadTests");
		}
	}

	@Test
	void failuresNotCausedByAnEmptyPayloadRemainFailuresOfTheHandler() throws Exception {
		assertThatNullPointerException().isThrownBy(() -> call("careless", of("{\"celsius\":1}")));
		assertThat(failure("unavailable", of(""))).isInstanceOf(IllegalStateException.class);
		assertThat(this.handlers.value).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "number", "uuid", "power", "property", "header" })
	void anEmptyRequiredValueFailsConversion(String method) {
		assertThat(failure(method, TestDelivery.of("dev//state", "").with("site", "")))
			.isInstanceOf(MqttConversionException.class)
			.hasMessageMatching("The .* '(id|site)' .*");
	}

	@Test
	void anEmptyOptionalValueIsNull() throws Exception {
		call("notRequired", TestDelivery.of("dev//state", "").with("id", ""));
		assertThat(this.handlers.value).isEqualTo("null Optional.empty null ");
	}

	private void call(String method, TestDelivery delivery) throws Exception {
		CompletionStage<?> stage = application.route((route) -> route.handler(this.handlers, method))
			.handle(delivery, new TestAcknowledgment());
		ReturnValues.resolve(stage).get();
	}

	private Throwable failure(String method, TestDelivery delivery) {
		Throwable failure = catchThrowable(() -> call(method, delivery));
		return (failure instanceof ExecutionException) ? failure.getCause() : failure;
	}

	private static TestDelivery of(String payload) {
		return TestDelivery.of(TOPIC, payload);
	}

	private static TestDelivery of(String payload, String contentType) {
		return of(payload).withContentType(contentType);
	}

	private static TestDelivery of(String payload, Charset charset) {
		return TestDelivery.of(TOPIC, payload.getBytes(charset));
	}

	private static TestDelivery encoded(String payload, String charset, String type) {
		return of(payload, Charset.forName(charset)).withContentType(type + "; charset=" + charset);
	}

	enum Power {

		ON, OFF

	}

	enum Presence {

		@JsonAlias("0")
		ONLINE, NOT_REACHABLE, @JsonProperty("zzz")
		ASLEEP

	}

	enum Level {

		LOW, HIGH;

		@JsonValue
		int code() {
			return ordinal();
		}

	}

	record Reading(double celsius, String room) {
	}

	record Meter(Power power, long watts) {
	}

	record Event(Instant at) {
	}

	public record Command(String text) {
	}

	public record Serial(String text) {

		public static Serial of(String text) {
			return new Serial(text.toUpperCase(Locale.ROOT));
		}

	}

	@JsonDeserialize(using = TolerantDeserializer.class)
	record Tolerant(long value) {
	}

	static class TolerantDeserializer extends ValueDeserializer<Tolerant> {

		@Override
		public Tolerant deserialize(JsonParser parser, DeserializationContext context) {
			try {
				return new Tolerant(context.readValue(parser, Long.class));
			}
			catch (RuntimeException ex) {
				return new Tolerant(-1);
			}
		}

	}

	@NullUnmarked
	static class Handlers {

		private Object value;

		void message(Message<Power> message) {
			this.value = message.getPayload();
		}

		void optional(Optional<Power> power) {
			this.value = power;
		}

		void batch(List<Power> powers) {
			this.value = powers;
		}

		void careless(Reading reading) {
			this.value = reading.room().length();
		}

		CompletableFuture<Void> carelessFuture(Reading reading) {
			return CompletableFuture.runAsync(() -> careless(reading));
		}

		Mono<Void> carelessMono(Reading reading) {
			return Mono.fromRunnable(() -> careless(reading));
		}

		void unavailable(Reading reading) {
			this.value = reading;
			throw new IllegalStateException("unavailable");
		}

		void number(@TopicVariable Integer id) {
			this.value = id;
		}

		void uuid(@TopicVariable UUID id) {
			this.value = id;
		}

		void power(@TopicVariable Power id) {
			this.value = id;
		}

		void property(@UserProperty("site") Integer id) {
			this.value = id;
		}

		void header(@Header("site") Integer id) {
			this.value = id;
		}

		void notRequired(@TopicVariable @Nullable Integer id, @TopicVariable("id") Optional<UUID> uuid,
				@UserProperty(name = "id", required = false) Integer property, @UserProperty("id") String text) {
			this.value = id + " " + uuid + " " + property + " " + text;
		}

	}

	static class Limited {

		@Bean
		JsonMapper limitedMapper() {
			return JsonMapper
				.builder(JsonFactory.builder()
					.streamReadConstraints(StreamReadConstraints.builder().maxDocumentLength(1000).build())
					.build())
				.build();
		}

	}

	static class ConverterBean {

		@Bean
		Converter<String, Power> powers() {
			return (text) -> switch (text) {
				case "1", "an" -> Power.ON;
				case "0", "aus" -> Power.OFF;
				default -> throw new IllegalArgumentException(text);
			};
		}

	}

	static class ConversionServiceBean {

		@Bean
		static ConversionService conversionService() {
			DefaultFormattingConversionService service = new DefaultFormattingConversionService();
			service.addConverter(String.class, Power.class, new ConverterBean().powers());
			return service;
		}

	}

	static class MessageConverters {

		@Bean
		MessageConverter plain() {
			return new Commands(MimeTypeUtils.TEXT_PLAIN);
		}

		@Bean
		MessageConverter json() {
			return new Commands(MimeTypeUtils.APPLICATION_JSON);
		}

	}

	private static final class Commands extends AbstractMessageConverter {

		Commands(MimeType type) {
			super(type);
		}

		@Override
		protected boolean supports(Class<?> type) {
			return type == Command.class;
		}

		@Override
		protected Object convertFromInternal(Message<?> message, Class<?> type, Object hint) {
			return new Command(getSupportedMimeTypes().get(0).getSubtype() + " "
					+ new String((byte[]) message.getPayload(), StandardCharsets.UTF_8));
		}

	}

}
