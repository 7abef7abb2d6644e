package io.gobridge.mqtt.route;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.convert.converter.Converter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that the content type, and not the bytes, chooses the charset and the reader, and
 * that the habits of ordinary devices do no harm.
 */
class SingleReadTests {

	private static final String JSON = "{\"room\":\"Küche\"}";

	private static final Room ROOM = new Room("Küche");

	@AutoClose
	private static final PayloadApplication APPLICATION = new PayloadApplication(List.of(Meters.class));

	@ParameterizedTest
	@ValueSource(strings = { "\uFEFF" + JSON, JSON + "\0\0", "\uFEFF " + JSON + "\r\n\0",
			"{\"linkquality\":120,\"room\":\"Küche\",\"update\":{\"state\":1}}" })
	void whatSurroundsAValueIsDropped(String payload) throws Exception {
		assertThat(APPLICATION.convert(Room.class, payload)).isEqualTo(ROOM);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "json", "JSON", "utf-8", "application/json; charset=utf-8", "application/senml+json",
			"text/json", "text/plain", "application/octet-stream" })
	void usualLabelsAreJson(String label) throws Exception {
		assertThat(APPLICATION.convert(Room.class, sent(JSON, StandardCharsets.UTF_8).withContentType(label)))
			.isEqualTo(ROOM);
	}

	@Test
	void onlyALabelChoosesAnotherCharset() throws Exception {
		for (Charset charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE,
				StandardCharsets.ISO_8859_1)) {
			TestDelivery unlabelled = sent(JSON, charset);
			assertThatExceptionOfType(MqttConversionException.class).as("%s", charset)
				.isThrownBy(() -> APPLICATION.convert(Room.class, unlabelled))
				.withMessageContaining("content-type");
			assertThat(
					APPLICATION.convert(Room.class, unlabelled.withContentType("application/json;charset=" + charset)))
				.isEqualTo(ROOM);
		}
	}

	@Test
	void utf16WithoutALabelIsRefusedEvenIfItIsValidUtf8() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Room.class, sent("{\"room\":\"hall\"}", StandardCharsets.UTF_16BE)));
	}

	@Test
	void utf8ThatIsLabelledLatin1IsReadAsLatin1() throws Exception {
		assertThat(APPLICATION.convert(Room.class,
				sent(JSON, StandardCharsets.UTF_8).withContentType("application/json;charset=ISO-8859-1")))
			.isEqualTo(new Room("KÃ¼che"));
	}

	@Test
	void gzipWithoutAContentEncodingIsRefused() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Room.class, TestDelivery.of("dev/7/state", Compressed.gzip(JSON))))
			.withMessageContaining("content-encoding");
	}

	@Test
	void aSyntaxErrorNamesItsPlace() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Room.class, "{\n'room':secret}"))
			.withMessageContaining("line 2, column")
			.withMessageNotContaining("secret");
	}

	@Test
	void aConverterGetsWhatIsNoJsonOfItsType() throws Exception {
		assertThat(APPLICATION.convert(Meter.class, "{'watts':5}")).isEqualTo(new Meter(5, null));
		assertThat(APPLICATION.convert(Meter.class, "5;W")).isEqualTo(new Meter(0, "5;W"));
		assertThat(APPLICATION.convert(Meter.class, "'5;W'")).isEqualTo(new Meter(0, "5;W"));
		assertThat(APPLICATION.convert(Meter.class, "[5,6]")).isEqualTo(new Meter(0, "[5,6]"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "{watts=5}", "{\"watts\":\"many\"}", "{\"watts\":21.9}" })
	void aConverterGetsFaultyJsonOnlyOnARouteWithItsOwnContentType(String payload) throws Exception {
		assertThat(
				APPLICATION.call("meter", TestDelivery.of("dev/7/state", payload),
						(route, sink) -> route.contentType("text/x-meter")
							.handler(Meter.class, (meter, context) -> sink.accept(meter))))
			.isEqualTo(new Meter(0, payload));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> APPLICATION.convert(Meter.class, payload));
	}

	@Test
	void aSubclassOfTheMapperGetsTheRulesToo() throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(OwnMapper.class))) {
			assertThat(application.convert(Room.class, "{'Room':'Küche'}")).isEqualTo(ROOM);
			assertThat(Carrier.RECORD.read(application, Instant.class, "1772359200123"))
				.isEqualTo(Instant.ofEpochMilli(1772359200123L));
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> Carrier.RECORD.read(application, Long.class, "21.9"));
		}
	}

	private static TestDelivery sent(String text, Charset charset) {
		return TestDelivery.of("dev/7/state", text.getBytes(charset));
	}

	record Room(String room) {
	}

	record Meter(int watts, String converted) {
	}

	static class Meters implements Converter<String, Meter> {

		@Override
		public Meter convert(String text) {
			return new Meter(0, text);
		}

	}

	static class OwnMapper extends JsonMapper {

		private static final long serialVersionUID = 1L;

	}

}
