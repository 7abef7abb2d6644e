package io.gobridge.mqtt.route;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Passes each delivery to the {@link MqttHandler} method for its type.
 */
final class ChoosingRouteHandler implements MqttRouteHandler, StagedHandler {

	/** Used by CloudEvents and by Spring's converters, respectively. */
	private static final List<String> TYPE_PROPERTIES = List.of("type", "__TypeId__");

	private static final List<Kind> CONVERTED_FIRST = List.of(Kind.CONVERTED, Kind.TEXT, Kind.BYTES);

	private static final List<Kind> TEXT_FIRST = List.of(Kind.TEXT, Kind.CONVERTED, Kind.BYTES);

	private static final List<Kind> BYTES_FIRST = List.of(Kind.BYTES, Kind.CONVERTED, Kind.TEXT);

	private final String description;

	private final RouteContent content;

	private final List<HandlerMethod> methods;

	private final Map<String, Choice> byName = new HashMap<>();

	private final Map<Kind, List<Choice>> byKind = new HashMap<>();

	private @Nullable Choice byDefault;

	/**
	 * Creates the handler.
	 * @param choices the methods
	 * @param content has the content type of messages without one
	 * @param description describes the class
	 * @throws InvalidRouteException if it would be ambiguous which method handles a
	 * message
	 */
	ChoosingRouteHandler(List<Choice> choices, RouteContent content, String description) {
		this.content = content;
		this.description = description;
		this.methods = choices.stream().map((choice) -> choice.handler.method()).toList();
		for (Choice choice : choices) {
			if (choice.isDefault) {
				require(this.byDefault == null, choice, this.byDefault, "are the default");
				this.byDefault = choice;
			}
			for (String name : choice.names) {
				Choice other = this.byName.put(name, choice);
				require(other == null, choice, other, "are for messages of type '" + name + "'");
			}
			if (choice.payload != null) {
				this.byKind.computeIfAbsent(Kind.of(choice.payload), (kind) -> new ArrayList<>()).add(choice);
			}
		}
	}

	private void require(boolean condition, Choice one, @Nullable Choice other, String what) {
		if (!condition) {
			throw new InvalidRouteException(this.description,
					"both " + one.handler + " and " + ((other != null) ? other.handler : "another") + " " + what,
					"Name different types with @MqttHandler, and have one default.", null);
		}
	}

	@Override
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		return choose(delivery).handler.handle(delivery, acknowledgment);
	}

	@Override
	public List<HandlerMethod> methods() {
		return this.methods;
	}

	@Override
	public Input prepare(HandlerInvocation invocation) throws Exception {
		return choose(invocation.delivery()).handler.prepare(invocation);
	}

	private Choice choose(MqttDelivery delivery) {
		String type = null;
		for (int i = 0; i < TYPE_PROPERTIES.size() && type == null; i++) {
			type = delivery.userProperties().first(TYPE_PROPERTIES.get(i));
		}
		String contentType = this.content.label(delivery);
		Choice chosen = (type != null) ? this.byName.get(type) : null;
		if (chosen == null && contentType != null) {
			chosen = this.byName.get(contentType);
		}
		if (chosen == null && type == null) {
			chosen = onlyOneOf(kinds(contentType));
		}
		chosen = (chosen != null) ? chosen : this.byDefault;
		if (chosen == null) {
			MqttConversionException failure = new MqttConversionException("No @MqttHandler method of "
					+ this.description + " is for a message "
					+ ((type != null) ? "of type " + TopicNames.printable(type) : "without a type"
							+ ((contentType != null) ? ", of content type " + TopicNames.printable(contentType) : "")));
			// The type is the value of a user property.
			throw (type != null) ? failure : ValueFreeText.mark(failure);
		}
		return chosen;
	}

	private @Nullable Choice onlyOneOf(List<Kind> kinds) {
		for (Kind kind : kinds) {
			List<Choice> choices = this.byKind.getOrDefault(kind, List.of());
			if (!choices.isEmpty()) {
				return (choices.size() == 1) ? choices.get(0) : null;
			}
		}
		return null;
	}

	private static List<Kind> kinds(@Nullable String contentType) {
		String type = (contentType != null) ? contentType.toLowerCase(Locale.ROOT) : "";
		if (type.startsWith("text/") && !type.startsWith("text/json")) {
			return TEXT_FIRST;
		}
		return type.startsWith("application/octet-stream") ? BYTES_FIRST : CONVERTED_FIRST;
	}

	@Override
	public String toString() {
		return this.description;
	}

	/**
	 * One of the methods.
	 *
	 * @param handler calls the method
	 * @param payload the class of its payload, or {@code null} if it takes none
	 * @param names the types of its messages
	 * @param isDefault whether it receives the messages that match no other
	 */
	record Choice(HandlerMethodRouteHandler handler, @Nullable Class<?> payload, List<String> names,
			boolean isDefault) {

		static Choice of(MethodTarget target, MqttRouteDefinitionBuilder route, HandlerMethodSettings settings) {
			MqttHandler annotation = Objects
				.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(target.declared(), MqttHandler.class));
			HandlerMethodRouteHandler handler = (HandlerMethodRouteHandler) HandlerMethodRouteHandler.create(target,
					route.ackMode, settings, new RouteTemplates(route.templates()),
					route.content().forChoice(List.of(annotation.value())), false);
			Class<?> payload = handler.method().payloadType();
			List<String> names = List.of(annotation.value());
			if (names.isEmpty() && payload != null) {
				names = List.of(payload.getName(), payload.getSimpleName());
			}
			if (names.isEmpty() && !annotation.isDefault()) {
				throw new InvalidRouteException(target.description(),
						"it has no payload, so it is unclear which messages it handles",
						"Name their type with @MqttHandler, or make it the default.", null);
			}
			return new Choice(handler, payload, names, annotation.isDefault());
		}

	}

	private enum Kind {

		BYTES, TEXT, CONVERTED;

		static Kind of(Class<?> payload) {
			if (payload.isAssignableFrom(byte[].class) || payload == ByteBuffer.class) {
				return BYTES;
			}
			return (payload == String.class || payload == CharSequence.class) ? TEXT : CONVERTED;
		}

	}

}
