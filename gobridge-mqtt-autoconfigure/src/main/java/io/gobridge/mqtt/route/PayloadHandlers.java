package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topic.TopicNames;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.util.function.SingletonSupplier;

/**
 * Adapts the payload handlers of programmatic routes. Their payloads are converted in the
 * same way as for an annotated handler method.
 *
 * @param <T> the type of the payload
 */
final class PayloadHandlers<T> {

	private static final Logger logger = LoggerFactory.getLogger(PayloadHandlers.class);

	private final HandlerArgument payload;

	private final Class<?> type;

	private final RouteTemplates templates;

	private final RouteContent content;

	private final Supplier<HandlerMethodSettings> settings;

	private PayloadHandlers(Type type, @Nullable Object hint, Supplier<HandlerMethodSettings> settings,
			MqttRouteDefinition definition) {
		this.content = definition.content();
		this.settings = SingletonSupplier.of(settings);
		try {
			// Do not ask for the converters if the payload is byte[], so that such a
			// route also works if no converters are configured.
			this.payload = (type == byte[].class) ? (invocation) -> invocation.content().payload()
					: new PayloadArguments(this.settings.get(), false, this.content).reader(type, hint);
		}
		catch (InvalidHandlerException ex) {
			throw InvalidRouteException.of(definition.description(), ex.at("the payload"));
		}
		this.type = ResolvableType.forType(type).toClass();
		this.templates = new RouteTemplates(definition.templates());
	}

	/**
	 * Adapts a handler of single payloads.
	 * @param hint additional information for converters, or {@code null}
	 */
	static HandlerSource single(Type type, @Nullable Object hint) {
		return (settings, definition) -> {
			if (definition.batch() != null) {
				logger.warn("MQTT route {} has a batch size or timeout to no effect: its handler takes single messages",
						definition.description());
			}
			return new Single<>(new PayloadHandlers<>(type, hint, settings, definition), definition.reference());
		};
	}

	static HandlerSource batch(Class<?> type) {
		return (settings, definition) -> new Batch<>(new PayloadHandlers<>(type, null, settings, definition),
				definition.reference());
	}

	private T payload(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		return payload(new HandlerInvocation(delivery, acknowledgment, this.content));
	}

	@SuppressWarnings("unchecked")
	private T payload(HandlerInvocation invocation) throws Exception {
		return (T) Objects.requireNonNull(this.payload.resolve(invocation));
	}

	private record Single<T>(PayloadHandlers<T> reader,
			HandlerReference handler) implements MqttRouteHandler, StagedHandler {

		@Override
		public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment)
				throws Exception {
			return call(this.reader.payload(delivery, acknowledgment), delivery, acknowledgment);
		}

		@Override
		public Class<?> payloadType() {
			return this.reader.type;
		}

		@Override
		public Input prepare(HandlerInvocation invocation) throws Exception {
			T payload = this.reader.payload(invocation);
			return Input.of(null, payload, () -> call(payload, invocation.delivery(), invocation.acknowledgment()));
		}

		private @Nullable CompletionStage<?> call(T payload, MqttDelivery delivery, Acknowledgment acknowledgment)
				throws Exception {
			this.handler.<MqttRouteDefinition.PayloadHandler<T>>function()
				.handle(payload, this.reader.new Context(delivery, acknowledgment));
			return null;
		}

	}

	private record Batch<T>(PayloadHandlers<T> reader,
			HandlerReference handler) implements BatchRouteHandler, StagedHandler {

		@Override
		public Class<?> payloadType() {
			return this.reader.type;
		}

		@Override
		public Input prepare(HandlerInvocation invocation) throws Exception {
			Element<T> element = element(this.reader.payload(invocation), invocation.delivery());
			return new Input(null, element.payload, element);
		}

		@Override
		public Element<T> read(MqttDelivery delivery) throws Exception {
			return element(this.reader.payload(delivery, Settled.INSTANCE), delivery);
		}

		private Element<T> element(T payload, MqttDelivery delivery) {
			return new Element<>(payload, this.reader.new Context(delivery, Settled.INSTANCE));
		}

		@Override
		@SuppressWarnings("unchecked")
		public @Nullable CompletionStage<?> handle(List<Object> elements) throws Exception {
			List<T> payloads = new ArrayList<>(elements.size());
			List<MqttRouteContext> contexts = new ArrayList<>(elements.size());
			for (Object each : elements) {
				Element<T> element = (Element<T>) each;
				payloads.add(element.payload);
				contexts.add(element.context);
			}
			this.handler.<MqttRouteDefinition.BatchHandler<T>>function()
				.handle(Collections.unmodifiableList(payloads), Collections.unmodifiableList(contexts));
			return null;
		}

	}

	private record Element<T>(T payload, MqttRouteContext context) {
	}

	private final class Context implements MqttRouteContext {

		private final MqttDelivery delivery;

		private final Acknowledgment acknowledgment;

		Context(MqttDelivery delivery, Acknowledgment acknowledgment) {
			this.delivery = delivery;
			this.acknowledgment = acknowledgment;
		}

		@Override
		public MqttDelivery delivery() {
			return this.delivery;
		}

		@Override
		public @Nullable String contentType() {
			return PayloadHandlers.this.content.contentType(this.delivery);
		}

		@Override
		public Acknowledgment acknowledgment() {
			return this.acknowledgment;
		}

		@Override
		public Map<String, String> topicVariables() {
			TopicTemplate template = PayloadHandlers.this.templates.matching(this.delivery.topic());
			return template.variables(this.delivery.topic());
		}

		@Override
		public String topicVariable(String name) {
			TopicTemplate template = PayloadHandlers.this.templates.matching(this.delivery.topic());
			int index = template.variableNames().indexOf(name);
			if (index < 0) {
				throw new IllegalArgumentException("There is no topic variable '" + name + "' in '" + template.value()
						+ "'; there are: " + template.variableNames());
			}
			return template.variable(this.delivery.topic(), index);
		}

		@Override
		public <V> V topicVariable(String name, Class<V> type) {
			String value = topicVariable(name);
			try {
				ConversionService service = PayloadHandlers.this.settings.get().conversionService();
				V converted = service.convert(value, type);
				if (converted != null) {
					return converted;
				}
			}
			catch (ConversionException ex) {
				throw failure(name, value, type, ex);
			}
			throw failure(name, value, type, null);
		}

		private static MqttConversionException failure(String name, String value, Class<?> type,
				@Nullable ConversionException ex) {
			return ValueFreeText.mark(new MqttConversionException(
					RefusedValueException.appendTo("The topic variable '" + name + "' is " + TopicNames.printable(value)
							+ ", which cannot be converted to " + type.getTypeName(), ex),
					ex));
		}

	}

}
