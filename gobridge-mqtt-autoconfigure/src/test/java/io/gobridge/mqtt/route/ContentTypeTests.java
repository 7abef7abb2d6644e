package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.json.CborPayloadFormat;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.convert.support.DefaultConversionService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests the content type that a route assumes for messages without one, and CBOR
 * payloads.
 */
class ContentTypeTests {

	private static final String CBOR = "application/cbor";

	private static final Charset GBK = Charset.forName("GBK");

	private static final Reading READING = new Reading("客厅", 21.5);

	private static final byte[] READING_IN_CBOR = cbor(Map.of("room_name", "客厅", "value", 21.5));

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of(Choosing.class, ByLabel.class),
			"spring.jackson.property-naming-strategy=SNAKE_CASE");

	private final ApplicationContextRunner runner = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:1", "gobridge.mqtt.session.mode=ephemeral",
				"gobridge.mqtt.auto-startup=false");

	private static byte[] cbor(Object value) {
		return CBORMapper.shared().writeValueAsBytes(value);
	}

	private static Object read(String assumed, Type type, MqttDelivery delivery) throws Exception {
		List<Object> values = new ArrayList<>();
		APPLICATION
			.route((route) -> route.contentType(assumed)
				.contentEncoding("gzip")
				.handler(ParameterizedTypeReference.forType(type), (value, context) -> values.add(value)))
			.handle(delivery, new TestAcknowledgment());
		return values.get(0);
	}

	private static String failure(String assumed, Type type, MqttDelivery delivery) {
		return catchThrowableOfType(MqttConversionException.class, () -> read(assumed, type, delivery)).getMessage();
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "text/plain;charset=GBK", " text/plain; charset=\"gbk\" ", "application/json;Charset=gb18030" })
	void theCharsetOfTheRouteReadsTextAndJson(String assumed) throws Exception {
		// These GBK bytes are also valid UTF-8, so only the route's charset can tell how
		// to decode them.
		assertThat(read(assumed, String.class, new Sent("模式".getBytes(GBK)))).isEqualTo("模式");
		byte[] json = "{\"room_name\":\"客厅\",\"value\":21.5}".getBytes(GBK);
		assertThat(read(assumed, Reading.class, new Sent(json))).isEqualTo(READING);
		assertThat(read(assumed, Reading.class, new Sent(Compressed.gzip(json, 1)))).isEqualTo(READING);
	}

	@Test
	void whatTheMessageSaysWins() throws Exception {
		String assumed = "text/plain;charset=GBK";
		byte[] utf8 = "客厅".getBytes(StandardCharsets.UTF_8);
		assertThat(read(assumed, String.class, new Sent(utf8, "text/plain", false))).isEqualTo("客厅");
		assertThat(read(assumed, String.class, new Sent(utf8, null, true))).isEqualTo("客厅");
		assertThat(failure(assumed, String.class, new Sent("客厅".getBytes(GBK), "", true))).contains("not valid UTF-8");
		assertThat(read(CBOR, Integer.class, new Sent(new byte[] { '1' }, "application/json", false))).isEqualTo(1);
	}

	@Test
	void theContentTypeOfTheRouteChoosesTheHandlerMethod() throws Exception {
		APPLICATION.handler("choosing").handle(new Sent("客厅".getBytes(GBK)), new TestAcknowledgment());
		assertThat(Choosing.text).isEqualTo("客厅");
	}

	@ParameterizedTest
	@ValueSource(strings = { CBOR, "application/CBOR", "application/senml+cbor", "application/cbor; v=1" })
	void cborIsReadWithTheSettingsOfTheApplication(String type) throws Exception {
		assertThat(read(type, Reading.class, new Sent(READING_IN_CBOR))).isEqualTo(READING);
		assertThat(read("", Reading.class, new Sent(READING_IN_CBOR, type, false))).isEqualTo(READING);
	}

	@Test
	void cborValuesAreNotTakenForText() throws Exception {
		assertThat(read(CBOR, String.class, new Sent(cbor("ON")))).isEqualTo("ON");
		assertThat(read(CBOR, Integer.class, new Sent(cbor(-18)))).isEqualTo(-18);
		assertThat(read(CBOR, LocalDateTime.class, new Sent(cbor("2026-01-05 10:00:00"))))
			.isEqualTo(LocalDateTime.of(2026, 1, 5, 10, 0));
		assertThat(read(CBOR, byte[].class, new Sent(READING_IN_CBOR))).isEqualTo(READING_IN_CBOR);
		assertThat(read("", String.class, new Sent("{}".getBytes(GBK), CBOR, false))).isEqualTo("{}");
	}

	@Test
	void theReplyToARequestIsReadAlikeButNamesNoKey() throws Exception {
		PayloadReader replies = new PayloadReader(DefaultConversionService.getSharedInstance(), List.of(),
				new JsonPayloadFormat(JsonMapper.shared(), new CborPayloadFormat(CBORMapper.shared(), (key) -> false),
						(key) -> false));
		assertThat(replies.read(new Sent(cbor(READING), CBOR, false), Reading.class)).isEqualTo(READING);
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> replies.read(new Sent(Compressed.gzip("ON")), String.class))
			.withMessageContainingAll("not valid UTF-8", "take byte[]")
			.withMessageNotContaining("gobridge.mqtt");
	}

	@Test
	void unreadableCborNamesItsCause() {
		for (int length = 1; length < READING_IN_CBOR.length; length++) {
			assertThat(failure(CBOR, Reading.class, new Sent(Arrays.copyOf(READING_IN_CBOR, length))))
				.contains("cut off");
		}
		assertThat(failure(CBOR, Map.class, new Sent(HexFormat.of().parseHex("a161611c")))).contains("CBOR is corrupt");
		assertThat(failure(CBOR, Integer.class, new Sent(new byte[] { 1, 2 }))).contains("more than one document");
		assertThat(failure(CBOR, Reading.class, new Sent(cbor(Map.of("value", "secret")))))
			.contains("not a valid double", "'value'")
			.doesNotContain("secret");
		assertThat(failure(CBOR, String.class, new Sent(READING_IN_CBOR))).contains("an object is not a valid String");
		assertThat(failure(CBOR, Reading.class, new Sent(Compressed.deflate("x", false))))
			.endsWith("content-encoding=deflate");
	}

	@Test
	void withoutTheSettingTheErrorNamesItAndAConverterOnlyIfOneIsAsked() {
		assertThat(failure("", Reading.class, new Sent(READING_IN_CBOR))).contains("].content-type, as in",
				"application/cbor", "MessageConverter");
		assertThat(failure("", String.class, new Sent("客厅".getBytes(GBK)))).contains("].content-type, as in")
			.doesNotContain("Converter");
		assertThat(failure("", String.class, new Sent("客厅".getBytes(GBK), "text/plain", false)))
			.contains("have the publisher set the content type");
		assertThat(failure("", String.class, new Sent(READING_IN_CBOR, CBOR, false))).contains("is CBOR, and not text");
	}

	@Test
	void aMissingModuleIsNamed() {
		String module = "tools.jackson.dataformat:jackson-dataformat-cbor";
		this.runner.withClassLoader(new FilteredClassLoader(CBORMapper.class)).run((context) -> {
			DefaultMqttRouteRegistry registry = context.getBean(DefaultMqttRouteRegistry.class);
			MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("r")
				.topic("t")
				.handler(Reading.class, (reading, message) -> {
				});
			assertThatExceptionOfType(InvalidRouteException.class)
				.isThrownBy(() -> registry.register(route.contentType(CBOR).build()))
				.withMessageContaining(module);
			registry.register(route.contentType(null).build());
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> registry.find("r")
					.definition()
					.handler()
					.handle(new Sent(READING_IN_CBOR, CBOR, false), new TestAcknowledgment()))
				.withMessageEndingWith(module);
		});
	}

	@Test
	void aContentTypeThatNothingReadsIsRefusedForTypesThatNeedConversion() throws Exception {
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> read("application/cbro", Reading.class, new Sent(READING_IN_CBOR)))
			.withMessageContainingAll("'application/cbro'", "].content-type");
		assertThat(read("text/csv", String.class, new Sent("1;2".getBytes(GBK)))).isEqualTo("1;2");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			content-type=cbor                    | not a media type
			content-type=text/*                  | not a media type
			content-type=text/plain;GBK          | not a media type
			content-type=text/plain;charset=GKB  | charset
			content-type=text/plain;encoding=GBK | charset=GBK
			content-encoding=br                  | neither gzip nor deflate
			max-inflated-size=0                  | between 1B and 1GB
			max-inflated-size=2GB                | between 1B and 1GB
			""")
	void anInvalidKeyFailsTheStart(String setting, String problem) {
		this.runner.withPropertyValues("gobridge.mqtt.routes.r." + setting)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(MqttConfigurationException.class.getName())
				.hasMessageContainingAll("routes[r]." + setting.substring(0, setting.indexOf('=')), problem));
	}

	@Test
	void anInvalidAttributeIsRefused() {
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> MqttRouteDefinition.builder("r").contentEncoding("UTF-8"))
			.withMessageContainingAll("contentEncoding is 'UTF-8'", "A charset belongs in the content type");
	}

	@Test
	void theMethodThatNamesTheTypeOfTheRouteGetsItsMessagesAndTheOthersNeedNotReadIt() throws Exception {
		byte[] utf8 = "客厅".getBytes(StandardCharsets.UTF_8);
		APPLICATION.handler("by-label").handle(new Sent(utf8, null, true), new TestAcknowledgment());

		assertThat(ByLabel.text).isEqualTo("客厅");
	}

	@Test
	void aLabelThatNamesOnlyTheCompressionLeadsToItsSetting() throws Exception {
		Sent json = new Sent(
				Compressed.gzip("{\"room_name\":\"客厅\",\"value\":21.5}".getBytes(StandardCharsets.UTF_8), 1),
				"application/gzip", false);
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> APPLICATION.read(Reading.class, json))
			.withMessageContaining("content-encoding=gzip");
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> read("application/gzip", Reading.class, json))
			.withMessageContainingAll("content-encoding=gzip", "name what is inside");

		assertThat(read(null, Reading.class, json)).isEqualTo(READING);
		assertThat(
				read(CBOR, Reading.class, new Sent(Compressed.gzip(READING_IN_CBOR, 1), "application/x-gzip", false)))
			.isEqualTo(READING);
	}

	@Test
	void theContextNamesNoCharsetThatTheFormatIndicatorOverrides() throws Exception {
		List<String> types = new ArrayList<>();
		MqttRouteHandler handler = APPLICATION.route((route) -> route.contentType("text/plain;charset=GBK")
			.contentEncoding("gzip")
			.handler(byte[].class, (value, context) -> types.add(context.contentType())));
		handler.handle(new Sent(Compressed.gzip("客厅"), null, true), new TestAcknowledgment());
		handler.handle(new Sent(Compressed.gzip("客厅".getBytes(GBK), 1)), new TestAcknowledgment());

		assertThat(types).containsExactly("text/plain", "text/plain;charset=GBK");
	}

	record Reading(String roomName, double value) {
	}

	record Sent(byte[] payload, String contentType, boolean payloadIsUtf8) implements FirstDelivery {

		Sent(byte[] payload) {
			this(payload, null, false);
		}

		@Override
		public String topic() {
			return "dev/1/state";
		}

		@Override
		public String session() {
			return "default";
		}

	}

	@MqttRoute(id = "choosing", topic = "c", contentType = "text/plain;charset=GBK")
	static class Choosing {

		static String text;

		@MqttHandler
		void on(String payload) {
			text = payload;
		}

		@MqttHandler
		void on(Reading reading) {
			throw new AssertionError(reading);
		}

	}

	@MqttRoute(id = "by-label", topic = "l", contentType = "text/csv;charset=GBK")
	static class ByLabel {

		static String text;

		@MqttHandler("text/csv;charset=GBK")
		void csv(String payload) {
			text = payload;
		}

		@MqttHandler("text/plain")
		void plain(String payload) {
			throw new AssertionError(payload);
		}

		@MqttHandler("application/json")
		void json(Reading reading) {
			throw new AssertionError(reading);
		}

	}

}
