package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.BatchParameter;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.KotlinDefaults;
import io.gobridge.mqtt.route.method.PayloadValidation;
import io.gobridge.mqtt.route.method.ValidationRequest;
import io.gobridge.mqtt.route.payload.ClientMessages;
import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.PayloadConversion;
import io.gobridge.mqtt.route.payload.PayloadText;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.route.payload.UnreadablePayloadException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.Nullness;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.validation.Validator;

/**
 * Creates the arguments of one handler from the payload. A parameter of type
 * {@code byte[]} or {@code String} costs no more than decoding the text.
 *
 * @param route what the route says about its payloads
 */
record PayloadArguments(HandlerMethodSettings settings, boolean beanValidation, RouteContent route) {

	private static final Logger logger = LoggerFactory.getLogger(PayloadArguments.class);

	/**
	 * Creates the argument of the payload parameter.
	 * @param parameter the parameter
	 * @return the argument
	 * @throws InvalidHandlerException if there is no conversion to its type, or no
	 * validator for it
	 */
	HandlerArgument payload(MethodParameter parameter) {
		Payload annotation = parameter.getParameterAnnotation(Payload.class);
		if (annotation != null && !annotation.expression().isEmpty()) {
			throw new InvalidHandlerException("@Payload with an expression is not supported",
					"Take the whole payload.");
		}
		ResolvableType declared = ResolvableType.forMethodParameter(parameter);
		boolean optional = declared.toClass() == Optional.class;
		ResolvableType type = optional ? declared.getGeneric(0) : declared;
		HandlerArgument argument = reader(target(parameter, type), optional || isNullable(parameter, annotation));
		PayloadValidation validation = validation(parameter, type, optional);
		argument = validated(argument, validation);
		return optional ? optional(argument) : argument;
	}

	private static boolean isNullable(MethodParameter parameter, @Nullable Payload annotation) {
		if (KotlinDefaults.hasDefault(parameter)) {
			return true;
		}
		if (parameter.getParameterType().isPrimitive() || parameter instanceof BatchParameter) {
			return false;
		}
		return (annotation != null) ? !annotation.required() || parameter.isOptional()
				: Nullness.forMethodParameter(parameter) != Nullness.NON_NULL;
	}

	/**
	 * Creates the argument of a {@code Message} parameter.
	 * @param parameter the parameter
	 * @return the argument
	 */
	HandlerArgument message(MethodParameter parameter) {
		ResolvableType type = ResolvableType.forMethodParameter(parameter).as(Message.class).getGeneric(0);
		Class<?> raw = type.resolve(Object.class);
		PayloadValidation validation = validation(parameter, type, true);
		if (raw == Object.class || raw == byte[].class) {
			if (validation != null) {
				throw new InvalidHandlerException("it cannot be validated, as its payload is bytes",
						"Declare what the payload is, as in Message<Reading>, or remove the annotation.");
			}
			return HandlerInvocation::message;
		}
		HandlerArgument payload = validated(reader(target(parameter, type), false), validation);
		return (invocation) -> {
			Object value = Objects.requireNonNull(payload.resolve(invocation));
			return new GenericMessage<>(value, invocation.message().getHeaders());
		};
	}

	private static PayloadConversion.Target target(MethodParameter parameter, ResolvableType type) {
		return new PayloadConversion.Target(parameter, type.resolve(Object.class), resolved(type, parameter));
	}

	/**
	 * Creates an argument that reads the payloads of no parameter, which must have a
	 * value.
	 */
	HandlerArgument reader(Type type, @Nullable Object hint) {
		return reader(new PayloadConversion.Target(hint, ResolvableType.forType(type).resolve(Object.class), type),
				false);
	}

	/**
	 * Creates an argument that reads payloads.
	 * @param target the type to convert to
	 * @param nullable whether an empty payload is {@code null}
	 * @return the argument
	 * @throws InvalidHandlerException if there is no conversion to it
	 */
	private HandlerArgument reader(PayloadConversion.Target target, boolean nullable) {
		Class<?> raw = target.raw();
		if (raw == byte[].class || raw == Object.class) {
			return ofContent(MqttDelivery::payload);
		}
		if (raw == ByteBuffer.class) {
			return ofSharedContent((delivery) -> ByteBuffer.wrap(delivery.payload()).asReadOnlyBuffer());
		}
		if (raw == String.class || raw == CharSequence.class) {
			return ofSharedContent(text());
		}
		if (raw == ClientMessages.PAHO.type()) {
			return ofContent(ClientMessages.PAHO::copyOf);
		}
		if (ClientMessages.isUnsupported(raw)) {
			logger.warn(
					"{} takes {}, a class of another MQTT client, which the starter cannot fill. Take MqttDelivery "
							+ "instead: it has the payload, topic, QoS and properties",
					this.route.owner(), raw.getName());
		}
		PayloadFormat format = this.settings.format();
		if (format == null && this.settings.converters().isEmpty() && !PayloadConversion.isScalar(raw)) {
			throw new InvalidHandlerException(
					"nothing can convert a payload to " + target.type().getTypeName()
							+ ": there is neither a MessageConverter bean nor Jackson",
					"Add spring-boot-starter-jackson, define a MessageConverter, or take byte[] or String.");
		}
		PayloadConversion conversion = conversion(target, this.settings.converters(), nullable);
		if (!this.settings.converters().isEmpty()) {
			return (invocation) -> invocation.keep(convert(conversion, invocation.content(), invocation.message()));
		}
		if (!(format instanceof BuiltInPayloadFormat jackson)) {
			HandlerArgument.OfDelivery converted = (delivery) -> convert(conversion, delivery, null);
			return (format == null) ? ofSharedContent(converted) : ofContent(converted);
		}
		BuiltInPayloadFormat cbor = ContentTypes.isCbor(this.route.contentType()) ? jackson.cbor() : null;
		String unreadable = Objects.requireNonNullElse(cbor, jackson).explainUnreadable(target.type());
		// A Converter bean gets the text that Jackson cannot read.
		if (unreadable != null && (cbor != null || !conversion.hasOwnConverter())) {
			throw new InvalidHandlerException(unreadable, "Or take a String or byte[], and read it yourself.");
		}
		Jackson argument = new Jackson(conversion);
		return this.route.changesNothing() ? argument : argument::resolve;
	}

	private HandlerArgument ofContent(HandlerArgument.OfDelivery argument) {
		return this.route.changesNothing() ? argument : (invocation) -> argument.resolve(invocation.content());
	}

	/** Spares the call's copy of the payload, for an argument that exposes no array. */
	private HandlerArgument ofSharedContent(HandlerArgument.OfDelivery argument) {
		return ofContent((delivery) -> argument.resolve(CallDelivery.originalOf(delivery)));
	}

	private PayloadConversion conversion(PayloadConversion.Target target, List<MessageConverter> converters,
			boolean nullable) {
		PayloadConversion conversion = new PayloadConversion(converters, decoder(this.settings.format(), target),
				decoder(cbor(), target), this.settings.conversionService(), target, nullable, this.route);
		boolean takesAny = target.raw() == String.class && !ContentTypes.isCbor(this.route.contentType());
		String remedy = takesAny ? null : conversion.checkContentType();
		if (remedy != null) {
			throw new InvalidHandlerException("nothing can convert the content type '" + this.route.contentType()
					+ "' to " + target.type().getTypeName(), remedy + ".");
		}
		return conversion;
	}

	private @Nullable PayloadFormat cbor() {
		return (this.settings.format() instanceof BuiltInPayloadFormat json) ? json.cbor() : null;
	}

	private @Nullable FormatDecoder decoder(@Nullable PayloadFormat format, PayloadConversion.Target target) {
		return (format != null) ? new FormatDecoder(format, target.type(), this.route.owner()) : null;
	}

	/** As text, the CBOR for "ON" would be "bON". */
	private HandlerArgument.OfDelivery text() {
		PayloadText text = new PayloadText(this.route.remedies(), false);
		boolean declared = ContentTypes.isCbor(this.route.contentType());
		PayloadConversion.Target target = new PayloadConversion.Target(null, String.class, String.class);
		PayloadConversion cbor = (declared || cbor() != null) ? conversion(target, List.of(), false) : null;
		return (delivery) -> {
			if (cbor != null && delivery.payload().length > 0 && ContentTypes.isCbor(delivery.contentType())) {
				try {
					return convert(cbor, delivery, null);
				}
				catch (MqttConversionException ex) {
					// Otherwise only the publisher says CBOR, and may have sent text.
					if (declared) {
						throw ex;
					}
				}
			}
			try {
				return text.decode(delivery);
			}
			catch (UnreadablePayloadException ex) {
				throw translate(ex);
			}
		};
	}

	private static @Nullable Object convert(PayloadConversion conversion, MqttDelivery delivery,
			@Nullable Message<?> message) {
		try {
			return conversion.convert(delivery, message);
		}
		catch (UnreadablePayloadException ex) {
			throw translate(ex);
		}
	}

	static MqttConversionException translate(UnreadablePayloadException failure) {
		MqttConversionException translated = new MqttConversionException(String.valueOf(failure.getMessage()),
				failure.reason());
		return failure.isValueFree() ? ValueFreeText.mark(translated) : translated;
	}

	private static Type resolved(ResolvableType type, MethodParameter parameter) {
		return GenericTypeResolver.resolveType(type.getType(), parameter.getContainingClass());
	}

	/**
	 * What has to be validated here. Bean Validation checks all parameters of the method
	 * together, which leaves only what it cannot see: the content of an {@code Optional}
	 * or {@code Message}, {@code @Validated}, and other {@link Validator Validators}.
	 */
	private @Nullable PayloadValidation validation(MethodParameter parameter, ResolvableType type, boolean wrapped) {
		ValidationRequest request = ValidationRequest.of(parameter);
		if (request.hints() == null || (this.beanValidation && request.plain() && !wrapped)) {
			return null;
		}
		Validator validator = this.settings.validator();
		if (validator == null || !PayloadValidation.supports(validator, type)) {
			throw new InvalidHandlerException(
					"it has to be validated, but " + ((validator != null) ? "the Validator does not support " + type
							: "there is no Validator, or more than one"),
					"Add spring-boot-starter-validation, define one Validator bean that supports the type, or remove the"
							+ " annotation.");
		}
		return new PayloadValidation(validator, request.hints(), name(parameter));
	}

	private static String name(MethodParameter parameter) {
		String name = parameter.getParameterName();
		return (name != null) ? name : "payload";
	}

	private static HandlerArgument validated(HandlerArgument argument, @Nullable PayloadValidation validation) {
		if (validation == null) {
			return argument;
		}
		return (invocation) -> {
			Object value = argument.resolve(invocation);
			List<String> violations = (value != null) ? validation.validate(value) : List.of();
			if (!violations.isEmpty()) {
				throw new PayloadValidationException("parameter '" + validation.name() + "'", violations);
			}
			return value;
		};
	}

	private static HandlerArgument optional(HandlerArgument argument) {
		return (invocation) -> (invocation.content().payload().length > 0)
				? Optional.ofNullable(argument.resolve(invocation)) : Optional.empty();
	}

	/** An argument that Jackson reads. It exposes no array, and so shares the payload. */
	private record Jackson(PayloadConversion conversion) implements HandlerArgument.OfDelivery {

		@Override
		public @Nullable Object resolve(MqttDelivery delivery) {
			return Reinterpreted.unwrap(convert(this.conversion, CallDelivery.originalOf(delivery), null));
		}

		@Override
		public @Nullable Object resolve(HandlerInvocation invocation) {
			return invocation.keep(convert(this.conversion, CallDelivery.originalOf(invocation.content()), null));
		}

	}

}
