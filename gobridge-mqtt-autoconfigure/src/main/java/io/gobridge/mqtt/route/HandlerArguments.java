package io.gobridge.mqtt.route;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.method.BatchParameter;
import io.gobridge.mqtt.route.method.EarlyAcknowledgment;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.KotlinDefaults;
import io.gobridge.mqtt.route.method.ValidationRequest;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.messaging.handler.annotation.support.HeaderMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.HeadersMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/**
 * Chooses how each parameter of a handler method gets its value. Everything that can be
 * determined about a parameter in advance is determined here, once.
 */
final class HandlerArguments {

	private final AckMode ackMode;

	private final HandlerMethodSettings settings;

	private final NamedValueArguments namedValues;

	private final PayloadArguments payloads;

	private final boolean beanValidation;

	private @Nullable Class<?> payloadType;

	private int payloadIndex = -1;

	private @Nullable String userProperty;

	private final HandlerMethodArgumentResolver headers = new HeadersMethodArgumentResolver();

	/**
	 * Creates the chooser.
	 * @param beanValidation whether Bean Validation checks the parameters before each
	 * call
	 */
	HandlerArguments(AckMode ackMode, HandlerMethodSettings settings, RouteTemplates templates, RouteContent content,
			boolean beanValidation) {
		this.ackMode = ackMode;
		this.settings = settings;
		this.namedValues = new NamedValueArguments(settings.conversionService(), templates);
		this.payloads = new PayloadArguments(settings, beanValidation, content);
		this.beanValidation = beanValidation;
	}

	/**
	 * Chooses the arguments of all parameters.
	 * @param declared the parameters of the method
	 * @param batch whether the parameters are lists; the arguments are then for one
	 * element of each
	 * @param description describes the method
	 * @return the arguments in the order of the parameters
	 * @throws InvalidHandlerException if a parameter can never get a value, or two
	 * parameters could be the payload
	 */
	HandlerArgument[] of(MethodParameter[] declared, boolean batch, String description) {
		HandlerArgument[] arguments = new HandlerArgument[declared.length];
		MethodParameter payload = null;
		for (int i = 0; i < declared.length; i++) {
			MethodParameter parameter = declared[i];
			try {
				parameter = batch ? BatchParameter.of(parameter) : parameter;
				HandlerArgument argument = notPayload(parameter, description);
				requireValidation(parameter, argument == null || parameter.getParameterType() == Message.class);
				if (argument == null) {
					if (payload != null) {
						throw new InvalidHandlerException("it could be the payload, but so could " + describe(payload),
								"Use the annotations of the other kinds of parameters.");
					}
					payload = parameter;
					this.payloadIndex = i;
					this.payloadType = ResolvableType.forMethodParameter(parameter.nestedIfOptional())
						.resolve(Object.class);
					argument = this.payloads.payload(parameter);
				}
				arguments[i] = argument;
			}
			catch (InvalidHandlerException ex) {
				throw ex.at(describe(parameter));
			}
		}
		return arguments;
	}

	/**
	 * The class of the payload parameter.
	 * @return the class without {@code Optional} or {@code Message}, or {@code null} if
	 * no parameter takes the payload
	 */
	@Nullable Class<?> payloadType() {
		return this.payloadType;
	}

	RouteContent content() {
		return this.payloads.route();
	}

	/** The index of that parameter, or -1. */
	int payloadIndex() {
		return this.payloadIndex;
	}

	/**
	 * A user property without which a message cannot be handled.
	 * @return the name of the first one, or {@code null}
	 */
	@Nullable String userProperty() {
		return this.userProperty;
	}

	private void requireValidation(MethodParameter parameter, boolean payload) {
		ValidationRequest request = ValidationRequest.of(parameter);
		boolean other = !payload && request.hints() != null;
		if (!this.beanValidation && (request.constrained() || other)) {
			throw new InvalidHandlerException("it has constraints, but there is no Bean Validation",
					"Add spring-boot-starter-validation, or remove the constraints.");
		}
		if (other && !request.plain()) {
			throw new InvalidHandlerException("@Validated is for payloads",
					"Use @Valid, and put the groups on the method.");
		}
	}

	private @Nullable HandlerArgument notPayload(MethodParameter parameter, String description) {
		TopicVariable variable = parameter.getParameterAnnotation(TopicVariable.class);
		if (variable != null) {
			return this.namedValues.topicVariable(parameter, variable);
		}
		UserProperty property = parameter.getParameterAnnotation(UserProperty.class);
		if (property != null) {
			if (this.userProperty == null && property.required() && !parameter.isOptional()
					&& parameter.getParameterType() != List.class) {
				this.userProperty = NamedValueArguments.name(parameter, property.name(), "@UserProperty");
			}
			return this.namedValues.userProperty(parameter, property);
		}
		if (parameter.hasParameterAnnotation(Payload.class)) {
			return null;
		}
		Header header = parameter.getParameterAnnotation(Header.class);
		if (header != null) {
			return header(parameter, header);
		}
		if (this.headers.supportsParameter(parameter)) {
			return (invocation) -> this.headers.resolveArgument(parameter, invocation.message());
		}
		HandlerArgument ofType = ofType(parameter, description);
		return (ofType != null) ? ofType : custom(parameter);
	}

	private HandlerArgument header(MethodParameter parameter, Header annotation) {
		String name = NamedValueArguments.name(parameter, annotation.name(), "@Header");
		if (MqttMessageHeaders.isReserved(name) && !MqttMessageHeaders.NAMES.contains(name)) {
			throw new InvalidHandlerException(
					"no message has a header '" + name
							+ "': the name is not a user property's, and none of MqttMessageHeaders",
					"Use @UserProperty for a user property of this name, or a constant of MqttMessageHeaders.");
		}
		HandlerMethodArgumentResolver resolver = new HeaderMethodArgumentResolver(this.settings.conversionService(),
				null);
		boolean defaulted = KotlinDefaults.hasDefault(parameter)
				&& ValueConstants.DEFAULT_NONE.equals(annotation.defaultValue());
		TypeDescriptor target = new TypeDescriptor(parameter);
		return (invocation) -> {
			Message<byte[]> message = invocation.message();
			if (defaulted && message.getHeaders().get(name) == null) {
				return null;
			}
			try {
				return convertElements(resolver.resolveArgument(parameter, message), target);
			}
			catch (Exception ex) {
				// Spring's exceptions quote the values of headers here.
				throw ValueFreeText.mark(new MqttConversionException(
						RefusedValueException.appendTo("The header '" + name + "' is missing or cannot be converted to "
								+ parameter.getParameterType().getTypeName(), ex),
						ex));
			}
		};
	}

	/** Spring's resolver passes a list to any list parameter, whatever its elements. */
	private @Nullable Object convertElements(@Nullable Object value, TypeDescriptor target) {
		TypeDescriptor element = target.isCollection() ? target.getElementTypeDescriptor() : null;
		if (element == null || !(value instanceof List<?> list) || list.isEmpty() || list.get(0) == null
				|| element.getType().isInstance(list.get(0))) {
			return value;
		}
		return this.settings.conversionService()
			.convert(list, TypeDescriptor.collection(List.class, TypeDescriptor.forObject(list.get(0))), target);
	}

	private @Nullable HandlerArgument ofType(MethodParameter parameter, String description) {
		Class<?> type = parameter.getParameterType();
		if (type == MqttDelivery.class) {
			return HandlerArgument.of((delivery) -> delivery);
		}
		if (type == Acknowledgment.class) {
			return acknowledgment(description);
		}
		if (type == UserProperties.class) {
			return HandlerArgument.of(MqttDelivery::userProperties);
		}
		if (!Message.class.isAssignableFrom(type)) {
			return null;
		}
		if (this.payloadType == null) {
			this.payloadIndex = parameter.getParameterIndex();
			this.payloadType = ResolvableType.forMethodParameter(parameter)
				.as(Message.class)
				.getGeneric(0)
				.resolve(Object.class);
		}
		return this.payloads.message(parameter);
	}

	private HandlerArgument acknowledgment(String description) {
		if (this.ackMode == AckMode.MANUAL) {
			return HandlerInvocation::acknowledgment;
		}
		AtomicBoolean warned = new AtomicBoolean();
		return (invocation) -> new EarlyAcknowledgment(invocation.acknowledgment(), description, warned);
	}

	private @Nullable HandlerArgument custom(MethodParameter parameter) {
		for (HandlerMethodArgumentResolver resolver : this.settings.argumentResolvers()) {
			if (resolver.supportsParameter(parameter)) {
				return (invocation) -> resolver.resolveArgument(parameter, invocation.message());
			}
		}
		return null;
	}

	private static String describe(MethodParameter parameter) {
		String name = parameter.getParameterName();
		return "parameter " + (parameter.getParameterIndex() + 1) + ((name != null) ? " '" + name + "'" : "");
	}

}
