package io.gobridge.mqtt.route;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotEmpty;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.messaging.Message;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Methods and handlers that take several messages together.
 */
class BatchMethodTests {

	private static final TestDelivery ONE = TestDelivery.of("alarm/1", "{\"celsius\": 1}").with("unit", "C");

	private static final TestDelivery TWO = TestDelivery.of("alarm/2", "{\"celsius\": 2}").with("unit", "F");

	private final LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean();

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default",
			() -> new HandlerMethodSettings(new DefaultConversionService(), List.of(),
					new JsonPayloadFormat(JsonMapper.builder().build()), List.of(), this.validator, null));

	private final List<Object> handled = new ArrayList<>();

	BatchMethodTests() {
		this.validator.afterPropertiesSet();
	}

	private MqttRouteDefinition route(UnaryOperator<MqttRouteDefinitionBuilder> handler) {
		this.registry.register(handler.apply(MqttRouteDefinition.builder("alarms").topic("alarm/{level}")).build());
		return this.registry.routes("default").get(0).definition();
	}

	private BatchRouteHandler method(String name) {
		return (BatchRouteHandler) route(
				(route) -> route.batch(MqttBatch.DEFAULT).handler(new Methods(this.handled), name))
			.handler();
	}

	private static void handle(BatchRouteHandler handler, MqttDelivery... deliveries) throws Exception {
		List<Object> elements = new ArrayList<>();
		for (MqttDelivery delivery : deliveries) {
			elements.add(handler.read(delivery));
		}
		assertThat(handler.handle(elements)).isNull();
	}

	@Test
	void everyParameterIsAListOfWhatItWouldBeForOneMessage() throws Exception {
		handle(method("all"), ONE, TWO);
		assertThat(this.handled).containsExactly(List.of(1, 2), List.of(new Reading(1), new Reading(2)),
				List.of(ONE, TWO), List.of("C", "F"));
	}

	@Test
	void anElementMayBeAMessageOrOptional() throws Exception {
		BatchRouteHandler handler = method("messages");
		handle(handler, ONE, TWO);
		assertThat(this.handled).containsExactly(new Reading(1), "alarm/1", new Reading(2), "alarm/2");
		this.registry.unregister("alarms");
		handle(method("optional"), ONE, TestDelivery.of("alarm/3", ""));
		assertThat(this.handled).endsWith(List.of(Optional.of(new Reading(1)), Optional.empty()));
	}

	@Test
	void eachMessageIsReadByItself() throws Exception {
		BatchRouteHandler handler = method("all");
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> handler.read(TestDelivery.of("alarm/1", "{")));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> handler.read(TestDelivery.of("alarm/1", "")));
		assertThatExceptionOfType(MqttConversionException.class)
			.isThrownBy(() -> handler.read(TestDelivery.of("alarm/high", "{}")));
	}

	@ParameterizedTest
	@ValueSource(strings = { "validLists", "validElements" })
	void eachMessageIsValidatedByItself(String name) throws Exception {
		BatchRouteHandler handler = method(name);
		handle(handler, ONE, TWO);
		assertThat(this.handled).hasSize(2);
		assertThatExceptionOfType(PayloadValidationException.class)
			.isThrownBy(() -> handler.read(TestDelivery.of("alarm/1", "{\"celsius\": 101}")))
			.withMessageContaining("celsius");
	}

	@Test
	void aDeadLetterThatIsHandledAgainIsABatchOfOne() throws Exception {
		assertThat(method("all").handle(ONE, new TestAcknowledgment())).isNull();
		assertThat(this.handled).startsWith(List.of(1));
	}

	@Test
	void aHandlerAtRunTimeGetsAContextForEachPayload() throws Exception {
		MqttRouteDefinition definition = route((route) -> route.batchHandler(Reading.class, (readings, contexts) -> {
			this.handled.addAll(readings);
			contexts.forEach((context) -> this.handled.add(context.topicVariable("level", Integer.class)));
		}));
		assertThat(definition.batch()).isEqualTo(new MqttBatch(100, Duration.ofSeconds(1)));
		handle((BatchRouteHandler) definition.handler(), ONE, TWO);
		assertThat(this.handled).containsExactly(new Reading(1), new Reading(2), 1, 2);
	}

	@Test
	void whatCannotHandleABatchIsRefused() {
		assertRefused("'single'", "List",
				(route) -> route.batch(MqttBatch.DEFAULT).handler(new Methods(this.handled), "single"));
		assertRefused("settles", "MqttBatchException",
				(route) -> route.batch(MqttBatch.DEFAULT).handler(new Methods(this.handled), "settles"));
		assertRefused("batch size", "takes batches", (route) -> route.batch(MqttBatch.DEFAULT).handler((delivery) -> {
		}));
		assertRefused("MANUAL", "batch",
				(route) -> route.batch(MqttBatch.DEFAULT)
					.ackMode(AckMode.MANUAL)
					.handler(new Methods(this.handled), "all"));
		assertThatIllegalArgumentException().isThrownBy(() -> MqttBatch.DEFAULT.withSize(0)).withMessageContaining("0");
		assertThatIllegalArgumentException().isThrownBy(() -> MqttBatch.DEFAULT.withTimeout(Duration.ofMillis(-1)))
			.withMessageContaining("negative");
	}

	private void assertRefused(String one, String other, UnaryOperator<MqttRouteDefinitionBuilder> handler) {
		assertThatExceptionOfType(InvalidRouteException.class).isThrownBy(() -> route(handler))
			.satisfies((ex) -> assertThat(ex.getMessage()).contains(one, other));
	}

	record Reading(@Max(100) double celsius) {
	}

	static class Methods {

		private final List<Object> handled;

		Methods(List<Object> handled) {
			this.handled = handled;
		}

		void all(@TopicVariable List<Integer> level, List<Reading> readings, Iterable<MqttDelivery> deliveries,
				@UserProperty List<String> unit) {
			this.handled.addAll(List.of(level, readings, deliveries, unit));
		}

		void messages(List<Message<Reading>> messages) {
			for (Message<Reading> message : messages) {
				this.handled.add(message.getPayload());
				this.handled.add(String.valueOf(message.getHeaders().get(MqttMessageHeaders.TOPIC)));
			}
		}

		void optional(List<Optional<Reading>> readings) {
			this.handled.add(readings);
		}

		void validLists(@Valid List<Reading> readings) {
			this.handled.addAll(readings);
		}

		void validElements(@NotEmpty List<@Valid Reading> readings) {
			this.handled.addAll(readings);
		}

		void single(Reading single) {
		}

		void settles(List<Reading> readings, List<Acknowledgment> acknowledgments) {
		}

	}

}
