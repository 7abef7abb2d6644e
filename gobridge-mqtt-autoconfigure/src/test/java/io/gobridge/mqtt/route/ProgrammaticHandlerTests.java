package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.convert.support.DefaultConversionService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Handlers of programmatic routes that get what a method would get.
 */
class ProgrammaticHandlerTests {

	private static final TestAcknowledgment ACKNOWLEDGMENT = new TestAcknowledgment();

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default",
			() -> new HandlerMethodSettings(new DefaultConversionService(), List.of(),
					new JsonPayloadFormat(JsonMapper.builder().build()), List.of(), null, null));

	private final List<Object> handled = new ArrayList<>();

	@Test
	void getsThePayloadConvertedAndTheVariablesOfTheTopic() throws Exception {
		MqttRouteHandler handler = registered((route) -> route.handler(Reading.class, (reading, context) -> {
			this.handled.add(reading);
			this.handled.add(context.topicVariable("level"));
			this.handled.add(context.topicVariable("level", Integer.class));
			this.handled.add(context.topicVariables());
			this.handled.add(context.delivery());
			this.handled.add(context.acknowledgment());
		}));
		TestDelivery delivery = TestDelivery.of("alarm/7", "{\"celsius\":1.5}");
		assertThat(handler.handle(delivery, ACKNOWLEDGMENT)).isNull();
		assertThat(this.handled).containsExactly(new Reading(1.5), "7", 7, Map.of("level", "7"), delivery,
				ACKNOWLEDGMENT);
	}

	@Test
	void getsBytesTextAndGenericTypes() throws Exception {
		byte[] payload = { '[', ']' };
		registered((route) -> route.handler(byte[].class, (bytes, context) -> this.handled.add(bytes)))
			.handle(TestDelivery.of("alarm/1", payload), ACKNOWLEDGMENT);
		registered((route) -> route.handler(String.class, (text, context) -> this.handled.add(text)))
			.handle(TestDelivery.of("alarm/1", payload), ACKNOWLEDGMENT);
		registered((route) -> route.handler(new ParameterizedTypeReference<List<Reading>>() {
		}, (readings, context) -> this.handled.addAll(readings)))
			.handle(TestDelivery.of("alarm/1", "[{\"celsius\":2.5}]"), ACKNOWLEDGMENT);
		assertThat(this.handled).containsExactly(payload, "[]", new Reading(2.5));
	}

	@Test
	void mayBeAMethodWithTheParametersOfAnAnnotatedOne() throws Exception {
		registered((route) -> route.handler(new Alarms(this.handled), "raise"))
			.handle(TestDelivery.of("alarm/3", "{\"celsius\":1.5}"), ACKNOWLEDGMENT);
		assertThat(this.handled).containsExactly("3 1.5");
	}

	@Test
	void whatCannotBeConvertedIsAConversionFailure() {
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> registered((route) -> route.handler(Reading.class, (reading, context) -> {
			})).handle(TestDelivery.of("alarm/1", "{\"celsius\":\"hot\"}"), ACKNOWLEDGMENT))
			.withMessageContaining("'celsius'");
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> registered((route) -> route.handler(String.class,
					(text, context) -> context.topicVariable("level", Integer.class)))
				.handle(TestDelivery.of("alarm/high", ""), ACKNOWLEDGMENT))
			.withMessageContaining("'level' is 'high'");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> registered(
					(route) -> route.handler(String.class, (text, context) -> context.topicVariable("lvl")))
				.handle(TestDelivery.of("alarm/high", ""), ACKNOWLEDGMENT))
			.withMessageContaining("[level]");
	}

	@Test
	void whatCanNeverHandleIsRefusedAndNotRegistered() {
		Alarms alarms = new Alarms(this.handled);
		for (String method : List.of("missing", "twice", "other")) {
			assertThatExceptionOfType(InvalidRouteException.class)
				.isThrownBy(() -> registered((route) -> route.handler(alarms, method)))
				.withMessageContaining("'alarms'");
		}
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> registered((route) -> route.ackMode(AckMode.MANUAL).handler(alarms, "raise")))
			.withMessageContaining("Acknowledgment");
		assertThat(this.registry.routes()).isEmpty();
		assertThat(registered((route) -> route.ackMode(AckMode.MANUAL).handler(alarms, "settle"))).isNotNull();
	}

	private MqttRouteHandler registered(UnaryOperator<MqttRouteDefinitionBuilder> handler) {
		if (!this.registry.routes().isEmpty()) {
			this.registry.unregister("alarms");
		}
		this.registry.register(handler.apply(MqttRouteDefinition.builder("alarms").topic("alarm/{level}")).build());
		return this.registry.routes("default").get(0).definition().handler();
	}

	record Reading(double celsius) {
	}

	static class Alarms {

		private final List<Object> handled;

		Alarms(List<Object> handled) {
			this.handled = handled;
		}

		void raise(@TopicVariable int level, Reading reading) {
			this.handled.add(level + " " + reading.celsius());
		}

		void settle(Acknowledgment acknowledgment) {
			acknowledgment.acknowledge();
		}

		void twice(String payload) {
		}

		void twice(byte[] payload) {
		}

		void other(@TopicVariable String another) {
		}

	}

}
