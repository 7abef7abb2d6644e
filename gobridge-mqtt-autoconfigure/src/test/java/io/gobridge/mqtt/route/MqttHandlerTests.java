package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.Message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Classes whose methods share a route.
 */
class MqttHandlerTests {

	private static final TestAcknowledgment ACKNOWLEDGMENT = new TestAcknowledgment();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withBean(MqttRouteAnnotationBeanPostProcessor.class)
		.withBean(DefaultMqttRouteRegistry.class, () -> new DefaultMqttRouteRegistry(List.of("default"), "default"))
		.withBean(HandlerMethodSettings.class, () -> new HandlerMethodSettings(new DefaultConversionService(),
				List.of(), new JsonPayloadFormat(JsonMapper.builder().build()), List.of(), null, null));

	@ParameterizedTest
	@CsvSource({ "Started, , started", "io.gobridge.mqtt.route.MqttHandlerTests$Started, , started",
			"device.stopped, , stopped", ", application/vnd.device.stopped+json, stopped", ", text/plain, text",
			", application/octet-stream, other", ", , other", ", application/json, other", "unknown, , other" })
	void theTypeOfAMessageChoosesTheMethod(@Nullable String type, @Nullable String contentType, String method) {
		this.runner.withBean("devices", Devices.class).run((context) -> {
			MqttRouteDefinition definition = context.getBean(DefaultMqttRouteRegistry.class)
				.routes("default")
				.get(0)
				.definition();
			assertThat(definition.id()).isEqualTo("devices");
			TestDelivery delivery = TestDelivery.of("devices/7", "{\"at\": 1}");
			delivery = (type != null) ? delivery.with("type", type) : delivery;
			delivery = (contentType != null) ? delivery.withContentType(contentType) : delivery;
			definition.handler().handle(delivery, ACKNOWLEDGMENT);
			assertThat(context.getBean(Devices.class).handled).containsExactly(method + " 7");
		});
	}

	@Test
	void theOnlyMethodForJsonGetsWhatHasNoType() {
		this.runner.withBean(Few.class).run((context) -> {
			MqttRouteHandler handler = context.getBean(DefaultMqttRouteRegistry.class)
				.routes("default")
				.get(0)
				.definition()
				.handler();
			handler.handle(TestDelivery.of("few", "{\"at\": 1}"), ACKNOWLEDGMENT);
			handler.handle(TestDelivery.of("few", "{}").withContentType("text/plain; charset=utf-8"), ACKNOWLEDGMENT);
			assertThat(context.getBean(Few.class).handled).containsExactly(new Started(1), "{}");
			assertThatExceptionOfType(MqttConversionException.class).isThrownBy(
					() -> handler.handle(TestDelivery.of("few", "{}").with("__TypeId__", "Stopped"), ACKNOWLEDGMENT))
				.withMessageContaining("'Stopped'");
		});
	}

	@Test
	void whatLeavesTheChoiceOpenFailsTheStart() {
		assertRefused(SameType.class, "first", "second", "Started");
		assertRefused(TwoDefaults.class, "first", "second", "default");
		assertRefused(NoMethod.class, "no method has @MqttHandler");
		assertRefused(NoTopic.class, "no topics");
		assertRefused(NoType.class, "no payload", "anything");
		assertRefused(Batches.class, "batches");
	}

	private void assertRefused(Class<?> type, String... parts) {
		this.runner.withBean(type)
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(InvalidRouteException.class)
				.satisfies((ex) -> assertThat(ex.getMessage()).contains(parts)));
	}

	record Started(long at) {
	}

	record Stopped(long at) {
	}

	@MqttRoute("devices/{device}")
	static class Devices {

		final List<String> handled = new ArrayList<>();

		@MqttHandler
		void started(Message<Started> started, @TopicVariable String device) {
			this.handled.add("started " + device);
		}

		@MqttHandler({ "device.stopped", "application/vnd.device.stopped+json" })
		void stopped(Stopped stopped, @TopicVariable String device) {
			this.handled.add("stopped " + device);
		}

		@MqttHandler
		void text(String text, @TopicVariable String device) {
			this.handled.add("text " + device);
		}

		@MqttHandler(isDefault = true)
		void other(@TopicVariable String device) {
			this.handled.add("other " + device);
		}

	}

	@MqttRoute("few")
	static class Few {

		final List<Object> handled = new ArrayList<>();

		@MqttHandler
		void started(Started started) {
			this.handled.add(started);
		}

		@MqttHandler
		void text(String text) {
			this.handled.add(text);
		}

	}

	@MqttRoute("same")
	static class SameType {

		@MqttHandler
		void first(Started started) {
		}

		@MqttHandler
		void second(Started started) {
		}

	}

	@MqttRoute("defaults")
	static class TwoDefaults {

		@MqttHandler(isDefault = true)
		void first(String text) {
		}

		@MqttHandler(isDefault = true)
		void second(Started started) {
		}

	}

	@MqttRoute("none")
	static class NoMethod {

	}

	static class NoTopic {

		@MqttHandler
		void started(Started started) {
		}

	}

	@MqttRoute("type")
	static class NoType {

		@MqttHandler
		void anything() {
		}

	}

	@MqttRoute(topic = "batches", batchSize = "2")
	static class Batches {

		@MqttHandler
		void started(List<Started> started) {
		}

	}

}
