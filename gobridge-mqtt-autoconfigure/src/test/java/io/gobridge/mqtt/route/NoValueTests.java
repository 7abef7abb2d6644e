package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.fasterxml.jackson.annotation.JsonCreator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.convert.converter.Converter;
import org.springframework.messaging.handler.annotation.Payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests payloads by which a device says that it has no value, such as "None" or an empty
 * enum name.
 */
class NoValueTests {

	private static final String UNKNOWN_KEY = "spring.jackson.datatype.enum.read-unknown-enum-values-as-null=true";

	@AutoClose
	private static PayloadApplication application;

	private final List<Object> handled = new ArrayList<>();

	@BeforeAll
	static void start() {
		application = new PayloadApplication(List.of(Nones.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "None", "\"None\"", "None\r\n", "None\0" })
	void nullFromAConverterIsLikeAnEmptyPayload(String payload) throws Exception {
		call(application, "optional", of(payload));
		call(application, "optional", of(payload).withContentType("text/plain"));
		call(application, "nullable", of(payload));
		application.route((route) -> route.batchSize(2).handler(this, "batch"))
			.handle(of(payload), new TestAcknowledgment());
		assertThat(this.handled).containsExactly(Optional.empty(), Optional.empty(), null, List.of(Optional.empty()));
	}

	@Test
	void nullFromAConverterMakesAUserPropertyOrTopicVariableEmpty() throws Exception {
		call(application, "named", TestDelivery.of("dev/None/state", "").with("celsius", "None"));
		assertThat(this.handled).containsExactly(Optional.empty(), Optional.empty());
	}

	@ParameterizedTest
	@ValueSource(strings = { "required", "primitive" })
	void aRequiredParameterStillFails(String method) {
		assertThatExceptionOfType(MqttConversionException.class).isThrownBy(() -> call(application, method, of("None")))
			.withMessageContaining("Converter")
			.withMessageNotContaining("None");
	}

	@Test
	void whatJacksonReadsKeepsItsValueAndABrokenDocumentFails() throws Exception {
		call(application, "optional", of("21.5"));
		assertThat(this.handled).containsExactly(Optional.of(21.5));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> call(application, "optional", of("{\"celsius\":21")));
	}

	@Test
	void anUnknownConstantNamesTheKeyWhichWorks() throws Exception {
		List<List<String>> cases = List.of(List.of("press", "{\"action\":\"\"}"),
				List.of("press", "{\"action\":\" \"}"), List.of("press", "{\"action\":\"s3cret\"}"),
				List.of("press", "{\"action\":7}"), List.of("press", "{\"created\":\"s3cret\"}"),
				List.of("action", "\"\""), List.of("action", "s3cret"));
		try (PayloadApplication advised = new PayloadApplication(List.of(), UNKNOWN_KEY)) {
			for (List<String> each : cases) {
				assertThatExceptionOfType(MqttConversionException.class)
					.isThrownBy(() -> call(application, each.get(0), of(each.get(1))))
					.withMessageContaining(UNKNOWN_KEY)
					.withMessageNotContaining("s3cret");
				call(advised, each.get(0), of(each.get(1)));
			}
		}
		assertThat(this.handled).hasSameSizeAs(cases).containsOnly(new Press(null, null), Optional.empty());
	}

	private void call(PayloadApplication target, String method, TestDelivery delivery) throws Exception {
		target.route((route) -> route.handler(this, method)).handle(delivery, new TestAcknowledgment());
	}

	private static TestDelivery of(String payload) {
		return TestDelivery.of("dev/7/state", payload);
	}

	void optional(Optional<Double> celsius) {
		this.handled.add(celsius);
	}

	void nullable(@Nullable Double celsius) {
		this.handled.add(celsius);
	}

	void batch(List<Optional<Double>> celsius) {
		this.handled.add(celsius);
	}

	void named(@TopicVariable Optional<Double> id, @UserProperty Optional<Double> celsius) {
		this.handled.addAll(List.of(id, celsius));
	}

	void required(@Payload Double celsius) {
		this.handled.add(celsius);
	}

	void primitive(double celsius) {
		this.handled.add(celsius);
	}

	void press(Press press) {
		this.handled.add(press);
	}

	void action(Optional<Action> action) {
		this.handled.add(action);
	}

	record Press(Action action, Created created) {
	}

	enum Action {

		SINGLE, DOUBLE

	}

	enum Created {

		HOLD;

		@JsonCreator
		static Created parse(String name) {
			return valueOf(name);
		}

	}

	/** Converts whole numbers, and returns {@code null} for any other text. */
	static class Nones implements Converter<String, Double> {

		@Override
		public Double convert(String text) {
			return text.matches("\\d+") ? Double.valueOf(text) : null;
		}

	}

}
