package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.ClassUtils;
import org.springframework.util.InvalidMimeTypeException;
import org.springframework.util.MimeTypeUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts payloads to the type of one parameter, with the first converter of the
 * application that supports the content type and the target type, or else with the
 * built-in format. Only builds a message if there are converters. Only what that format
 * refuses is cleaned and read again, as JSON or as a bare value.
 */
public final class PayloadConversion {

	/** Content types that say JSON in another way, or nothing about the format. */
	private static final Pattern VAGUE = Pattern
		.compile("(?is)\\s*(|\\*/\\*|text/plain|(application|binary)/octet-stream"
				+ "|(application/|text/)?(x-)?(json|text|plain|string)|utf-?8)\\s*(;.*)?");

	/** Spring's converters that read bytes as UTF-8, whatever the content type says. */
	private static final Set<String> JACKSON_CONVERTERS = Set.of(
			"org.springframework.messaging.converter.JacksonJsonMessageConverter",
			"org.springframework.messaging.converter.MappingJackson2MessageConverter");

	private final MessageConverter[] converters;

	private final @Nullable PayloadDecoder format;

	private final @Nullable PayloadDecoder cbor;

	private final RouteContent route;

	private final PayloadText text;

	private final SingletonSupplier<TypeArguments> typeArguments;

	private final BareValues bare;

	private final Target target;

	private final boolean nullable;

	/**
	 * Creates the conversion.
	 * @param format reads payloads that no converter accepts, or {@code null}
	 * @param cbor reads those that are CBOR, or {@code null}
	 * @param nullable whether an empty payload, or one that stands for no value, is
	 * {@code null}
	 */
	public PayloadConversion(List<MessageConverter> converters, @Nullable PayloadDecoder format,
			@Nullable PayloadDecoder cbor, ConversionService conversionService, Target target, boolean nullable,
			RouteContent route) {
		this.converters = converters.toArray(MessageConverter[]::new);
		this.format = format;
		this.cbor = cbor;
		this.route = route;
		this.text = new PayloadText(route.remedies(), true);
		this.typeArguments = SingletonSupplier.of(() -> new TypeArguments(ResolvableType.forType(target.type())));
		this.bare = new BareValues(conversionService, target.type(), route.warnings());
		this.target = target;
		this.nullable = nullable;
	}

	/** Whether values of a class can be read without a message converter or a format. */
	public static boolean isScalar(Class<?> type) {
		return BareValues.isScalar(type);
	}

	/**
	 * Finds out at the start that the content type of the route would fail its messages.
	 * @return the remedy, or {@code null} if something may read it
	 */
	public @Nullable String checkContentType() {
		String contentType = this.route.contentType();
		boolean readable = contentType == null || !this.route.assumed() || this.converters.length > 0
				|| VAGUE.matcher(contentType).matches() || (this.format != null && this.format.accepts(contentType))
				|| (ContentTypes.isCbor(contentType) ? this.cbor != null : this.bare.hasOwnConverter());
		return readable ? null : remedy(contentType, false);
	}

	/**
	 * Converts a payload.
	 * @param message the delivery for the message converters, or {@code null} to ask none
	 * @throws UnreadablePayloadException if it cannot
	 */
	public @Nullable Object convert(MqttDelivery delivery, @Nullable Message<?> message) {
		if (delivery.payload().length == 0) {
			return this.nullable ? null : readEmpty(delivery, message);
		}
		byte[] recoded = this.text.recodeJson(delivery);
		Object value = (message != null) ? convert(message, recoded) : null;
		if (value == null) {
			value = readOrNone(delivery, message, recoded);
		}
		if (value == null && !this.nullable) {
			throw empty(null);
		}
		return value;
	}

	/** In Protocol Buffers, a message with only default values has no bytes. */
	private Object readEmpty(MqttDelivery delivery, @Nullable Message<?> message) {
		Object value;
		try {
			value = (message != null) ? convert(message, null) : null;
			if (value == null && this.format != null && !this.format.isJson()
					&& this.format.accepts(delivery.contentType())) {
				value = decode(delivery.payload());
			}
		}
		catch (UnreadablePayloadException ex) {
			throw empty(ex.reason());
		}
		if (value == null) {
			throw empty(null);
		}
		return value;
	}

	/**
	 * Only after every reading has failed: Jackson may read what a converter made null.
	 */
	private @Nullable Object readOrNone(MqttDelivery delivery, @Nullable Message<?> declined,
			byte @Nullable [] recoded) {
		try {
			return read(delivery, declined, recoded);
		}
		catch (UnreadablePayloadException ex) {
			if (this.nullable && ex.isNoValue()) {
				return null;
			}
			throw ex;
		}
	}

	private @Nullable Object read(MqttDelivery delivery, @Nullable Message<?> declined, byte @Nullable [] recoded) {
		byte[] payload = delivery.payload();
		if (this.cbor != null && ContentTypes.isCbor(delivery.contentType())) {
			return decodeCbor(this.cbor, delivery);
		}
		UnreadablePayloadException refusal = null;
		if (BareValues.isBare(payload[0]) && this.bare.hasOwnConverter()) {
			// Before JSON, which would take 1 for the second constant of an enum.
			try {
				String value = withoutPadding(this.text.decode(delivery)).strip();
				if (!value.isEmpty() && BareValues.isBare(value.charAt(0)) && !value.equals("null")) {
					return this.bare.convertWithOwn(value);
				}
			}
			catch (UnreadablePayloadException ex) {
				refusal = ex;
			}
		}
		String contentType = delivery.contentType();
		UnreadablePayloadException failure = null;
		if (this.format != null && this.format.accepts(contentType)) {
			try {
				return decode((recoded != null && this.format.isJson()) ? recoded : payload);
			}
			catch (UnreadablePayloadException ex) {
				if (!this.format.isJson() || exceedsLimit(ex)) {
					throw ex;
				}
				failure = ex;
			}
		}
		else if (contentType != null && !VAGUE.matcher(contentType).matches()) {
			throw (refusal != null && !ContentTypes.isCbor(contentType)) ? refusal : noConverter(delivery);
		}
		return readAsText(delivery, declined, failure, refusal);
	}

	/**
	 * Reads what the format could not, or has not tried.
	 * @param failure why the format could not
	 * @param refusal why the application's converter from text could not
	 */
	private @Nullable Object readAsText(MqttDelivery delivery, @Nullable Message<?> declined,
			@Nullable UnreadablePayloadException failure, @Nullable UnreadablePayloadException refusal) {
		String clean = withoutPadding(this.text.decode(delivery));
		boolean json = this.format != null && this.format.isJson();
		UnreadablePayloadException last = failure;
		if (json && (failure == null || !Arrays.equals(clean.getBytes(StandardCharsets.UTF_8), delivery.payload()))) {
			try {
				return readJson(clean, declined);
			}
			catch (UnreadablePayloadException ex) {
				if (exceedsLimit(ex)) {
					throw ex;
				}
				last = ex;
			}
		}
		String value = clean.strip();
		if (refusal != null) {
			throw refusal;
		}
		if (value.isEmpty()) {
			throw failure("it has only white space or NUL bytes", null);
		}
		if (value.equals("null")) {
			return null;
		}
		if (this.bare.hasOwnConverter()) {
			if (last != null && BareValues.isDocument(value)) {
				warnOfConverter(last);
			}
			return this.bare.convertWithOwn(value);
		}
		// Jackson's failure names the switch that allows NaN.
		if (this.bare.supports(value) && !(json && this.bare.isNotFiniteNumber(value))) {
			return this.bare.convert(value, json ? (quoted) -> readJson(quoted, declined) : null);
		}
		throw (last != null) ? last : noConverter(delivery);
	}

	/** A converter that was written for a URL takes any text, also a broken document. */
	private void warnOfConverter(UnreadablePayloadException refusal) {
		Place place = Place.payload(this.target.type());
		if (this.route.warnings().isNew(Guess.REFUSED_JSON, place)) {
			this.route.warnings()
				.announce(Guess.REFUSED_JSON, place,
						"JSON that Jackson refused was passed to " + this.bare.describeOwnConverter() + ", as text"
								+ (refusal.isValueFree() ? ". " + refusal.getMessage() : ""),
						"If that is not meant for payloads, register it in WebMvcConfigurer.addFormatters or "
								+ "WebFluxConfigurer.addFormatters, not as a bean or with the bean 'conversionService'");
		}
	}

	/** Firmware in C sends the NUL that ends its string, or the rest of its buffer. */
	private static String withoutPadding(String text) {
		int end = text.indexOf('\0');
		return (end >= 0 && text.chars().skip(end).allMatch((c) -> c == 0 || Character.isWhitespace(c)))
				? text.substring(0, end) : text;
	}

	/** Reads text as if it had come as clean JSON, which a converter may want. */
	private @Nullable Object readJson(String json, @Nullable Message<?> declined) {
		byte[] payload = json.getBytes(StandardCharsets.UTF_8);
		Object value = (declined != null) ? convert(MessageBuilder.withPayload(payload)
			.copyHeaders(declined.getHeaders())
			.setHeader(MessageHeaders.CONTENT_TYPE, MimeTypeUtils.APPLICATION_JSON_VALUE)
			.build(), null) : null;
		return (value != null) ? value : decode(payload);
	}

	private @Nullable Object decodeCbor(PayloadDecoder cbor, MqttDelivery delivery) {
		try {
			return decode(cbor, delivery.payload());
		}
		catch (UnreadablePayloadException ex) {
			this.text.refuseCompressed(delivery);
			throw ex;
		}
	}

	private @Nullable Object decode(byte[] payload) {
		return decode(Objects.requireNonNull(this.format), payload);
	}

	private @Nullable Object decode(PayloadDecoder format, byte[] payload) {
		try {
			return format.decode(payload);
		}
		catch (Exception ex) {
			throw described(format, "", ex, ex);
		}
	}

	private boolean exceedsLimit(UnreadablePayloadException failure) {
		Exception reason = failure.reason();
		return this.format != null && reason != null && this.format.exceedsLimit(reason);
	}

	/**
	 * Asks the message converters.
	 * @param recoded the payload in UTF-8, if it is JSON in another charset
	 */
	private @Nullable Object convert(Message<?> received, byte @Nullable [] recoded) {
		for (MessageConverter converter : this.converters) {
			Message<?> message = (recoded != null && JACKSON_CONVERTERS.contains(converter.getClass().getName()))
					? MessageBuilder.createMessage(recoded, received.getHeaders()) : received;
			Object value;
			try {
				value = (converter instanceof SmartMessageConverter smart)
						? smart.fromMessage(message, this.target.raw(), this.target.hint())
						: converter.fromMessage(message, this.target.raw());
			}
			catch (InvalidMimeTypeException ex) {
				// MQTT allows any label, and this one selects no converter.
				continue;
			}
			catch (Exception ex) {
				String thrown = ClassNames.ofInstance(ex) + " of " + ClassNames.ofInstance(converter);
				throw (this.format != null && ex.getCause() instanceof Exception inner)
						? described(this.format, thrown + ": ", inner, ex) : failure(thrown, ex);
			}
			if (value != null) {
				if (!ClassUtils.isAssignableValue(this.target.raw(), value)) {
					throw failure(ClassNames.ofInstance(converter) + " returned a " + value.getClass().getTypeName(),
							null);
				}
				checkTypeArguments(converter, value);
				return value;
			}
		}
		return null;
	}

	private void checkTypeArguments(MessageConverter converter, Object value) {
		String misfit = this.typeArguments.obtain().findMisfit(value);
		if (misfit != null) {
			throw failure(ClassNames.ofInstance(converter) + " returned " + misfit + ". "
					+ ((converter instanceof SmartMessageConverter) ? "As a SmartMessageConverter, it has to take"
							: "Make it a SmartMessageConverter, which takes")
					+ " the generic type from its conversion hint, a MethodParameter or ParameterizedTypeReference",
					null);
		}
	}

	private UnreadablePayloadException noConverter(MqttDelivery delivery) {
		String contentType = delivery.contentType();
		return new UnreadablePayloadException("No converter for a payload "
				+ ((contentType != null) ? "of content type " + TopicNames.printable(contentType)
						: "without a content type")
				+ " to " + this.target.type().getTypeName() + ". "
				+ remedy(contentType, DecodedDelivery.isLabelled(delivery)));
	}

	private String remedy(@Nullable String contentType, boolean labelled) {
		if (ContentTypes.isCbor(contentType)) {
			return "Add " + PayloadRemedies.CBOR_MODULE;
		}
		String encoding = ContentTypes.encodingOf(contentType);
		if (encoding != null) {
			return this.route.remedies().compressed(encoding) + (labelled ? ""
					: ", and let " + this.route.remedies().key("content-type") + " name what is inside");
		}
		return "Add a MessageConverter bean for it, or take byte[] or String" + ((labelled || contentType == null) ? ""
				: ", or correct " + this.route.remedies().key("content-type"));
	}

	private UnreadablePayloadException empty(@Nullable Exception reason) {
		return new UnreadablePayloadException(
				"The message has an empty payload or null, but a " + this.target.raw().getTypeName()
						+ " is required; an Optional or @Nullable parameter of a handler method would take it",
				reason);
	}

	private UnreadablePayloadException failure(String reason, @Nullable Exception ex) {
		return failure(this.target.type(), reason, ex);
	}

	/** A failure whose message ends with what the format says about its cause. */
	private UnreadablePayloadException described(PayloadDecoder format, String prefix, Exception cause,
			Exception thrown) {
		return new UnreadablePayloadException(message(this.target.type(), prefix + format.describe(cause)), thrown,
				format.isValueFree(cause));
	}

	static UnreadablePayloadException failure(Type type, String reason, @Nullable Exception ex) {
		return new UnreadablePayloadException(message(type, reason), ex);
	}

	private static String message(Type type, String reason) {
		return "The payload cannot be converted to " + type.getTypeName() + ": " + reason;
	}

	/**
	 * The target of a conversion.
	 *
	 * @param hint additional information for converters, usually the parameter
	 * @param raw the class
	 * @param type the generic type without type variables
	 */
	public record Target(@Nullable Object hint, Class<?> raw, Type type) {
	}

}
