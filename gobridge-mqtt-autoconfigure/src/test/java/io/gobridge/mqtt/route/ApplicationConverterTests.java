package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.format.Formatter;
import org.springframework.format.FormatterRegistry;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests when an application's converters are given empty payloads, or JSON that Jackson
 * has refused.
 */

class ApplicationConverterTests {

	private static final String REFUSED = "{\"id\":\"a\",\"battery\":\"secret\"}";

	private static final TestDelivery EMPTY = of("");

	@ParameterizedTest
	@ValueSource(classes = { ConverterBean.class, FormatterBean.class, ServiceBean.class })
	void aConverterGetsFaultyJsonOnlyUnderAnotherContentType(Class<?> configuration) throws Exception {
		try (PayloadApplication application = new PayloadApplication(List.of(configuration))) {
			assertThat(application.readAll(Device.class, of("a"), of("\"a\""), of("{\"id\":\"a\",\"battery\":0}")))
				.containsOnly(new Device("a", 0));
			for (String faulty : List.of(REFUSED, "{\"id\":\"a", "{\"id\":\"a\",\"battery\":0.5}")) {
				assertThatExceptionOfType(MqttConversionException.class)
					.isThrownBy(() -> application.read(Device.class, of(faulty)));
				assertThat(application.read(Device.class, of(faulty).withContentType("text/x-device")))
					.isEqualTo(new Device(faulty, 0));
			}
		}
	}

	@Test
	void aConverterThatIsRegisteredForTheWebGetsNoPayload() {
		try (PayloadApplication application = new PayloadApplication(List.of(WebConverter.class))) {
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> application.read(Device.class, of(REFUSED)))
				.withMessageContaining("'battery'");
		}
	}

	@Test
	void aMessageConverterReadsAnEmptyPayloadWhereAValueIsRequired() throws Exception {
		Handlers handlers = new Handlers();
		try (PayloadApplication application = new PayloadApplication(List.of(MessageConverters.class))) {
			assertThat(application.read(Frame.class, EMPTY)).isEqualTo(new Frame(0));
			for (String method : List.of("required", "message", "unspecified", "optional")) {
				application.route((route) -> route.handler(handlers, method)).handle(EMPTY, new TestAcknowledgment());
			}
			application.route((route) -> route.batchSize(2).handler(handlers, "batch"))
				.handle(EMPTY, new TestAcknowledgment());
			assertThat(handlers.values).containsExactly(new Frame(0), new Frame(0), null, Optional.empty(),
					List.of(new Frame(0)));
			// Neither the Jackson converter nor the String converter makes a Device of an
			// empty payload.
			assertThatExceptionOfType(MqttConversionException.class)
				.isThrownBy(() -> application.read(Device.class, EMPTY))
				.withMessageContaining("empty payload");
		}
	}

	@Test
	void aFormatReadsAnEmptyPayloadIfItAcceptsTheContentType() throws Exception {
		PayloadReader reader = new PayloadReader(new DefaultConversionService(), List.of(), new FrameFormat());
		assertThat(reader.read(EMPTY, Frame.class)).isEqualTo(new Frame(0));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> reader.read(EMPTY.withContentType("text/csv"), Frame.class))
			.withMessageContaining("empty payload");
	}

	private static TestDelivery of(String payload) {
		return TestDelivery.of("dev/7/state", payload);
	}

	record Device(String id, int battery) {
	}

	record Frame(int length) {
	}

	@NullUnmarked
	static class Handlers {

		private final List<Object> values = new ArrayList<>();

		void required(@Payload Frame frame) {
			this.values.add(frame);
		}

		void message(Message<Frame> message) {
			this.values.add(message.getPayload());
		}

		void unspecified(Frame frame) {
			this.values.add(frame);
		}

		void optional(Optional<Frame> frame) {
			this.values.add(frame);
		}

		void batch(List<Frame> frames) {
			this.values.add(frames);
		}

	}

	static class DeviceById implements Converter<String, Device> {

		@Override
		public Device convert(String id) {
			return new Device(id, 0);
		}

	}

	static class ConverterBean {

		@Bean
		Converter<String, Device> deviceById() {
			return (id) -> new Device(id, 0);
		}

	}

	static class FormatterBean {

		@Bean
		Formatter<Device> deviceById() {
			return new Formatter<>() {

				@Override
				public Device parse(String id, Locale locale) {
					return new Device(id, 0);
				}

				@Override
				public String print(Device device, Locale locale) {
					return device.id();
				}

			};
		}

	}

	static class ServiceBean {

		@Bean
		static ConversionService conversionService() {
			DefaultConversionService service = new DefaultConversionService();
			service.addConverter(new DeviceById());
			return service;
		}

	}

	static class WebConverter implements WebMvcConfigurer {

		@Override
		public void addFormatters(FormatterRegistry registry) {
			registry.addConverter(new DeviceById());
		}

		@Bean
		FormattingConversionService mvcConversionService() {
			DelegatingWebMvcConfiguration mvc = new DelegatingWebMvcConfiguration();
			mvc.setConfigurers(List.of(this));
			return mvc.mvcConversionService();
		}

	}

	static class MessageConverters extends ConverterBean {

		@Bean
		@Order(1)
		MessageConverter frames() {
			return new AbstractMessageConverter() {

				@Override
				protected boolean supports(Class<?> type) {
					return type == Frame.class;
				}

				@Override
				protected Object convertFromInternal(Message<?> message, Class<?> type, Object hint) {
					return new Frame(((byte[]) message.getPayload()).length);
				}

			};
		}

		@Bean
		MessageConverter json() {
			return new JacksonJsonMessageConverter();
		}

	}

	private static final class FrameFormat implements PayloadFormat {

		@Override
		public boolean accepts(String contentType) {
			return contentType == null;
		}

		@Override
		public Decoder decoder(Type type) {
			return (payload) -> new Frame(payload.length);
		}

		@Override
		public String describe(Exception failure) {
			return "not a frame";
		}

	}

}
