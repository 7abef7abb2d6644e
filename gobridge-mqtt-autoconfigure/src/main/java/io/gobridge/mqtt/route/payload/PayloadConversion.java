package io.gobridge.mqtt.route.payload;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.MimeTypeUtils;

/**
 * Converts payloads to the type of one parameter. The application's message converters
 * are asked first. Otherwise the content type and the parameter's type choose the reader:
 * a format such as JSON, or {@link BareValues}. Thread-safe.
 */
public final class PayloadConversion {

	/** The values without quotes that JSON has, and those that Jackson can allow. */
	private static final Pattern JSON_LITERAL = Pattern
		.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][+-]?\\d++)?|true|false|(?i)[+-]?(nan(\\(\\w*\\))?|inf|infinity)");

	private static final String OPTIONAL = "an Optional or @Nullable parameter of a handler method would take it";

	private final ApplicationConverters converters;

	private final @Nullable PayloadDecoder format;

	private final @Nullable PayloadDecoder cbor;

	private final RouteContent route;

	private final PayloadText text;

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
		this.converters = new ApplicationConverters(converters, target, format);
		this.format = format;
		this.cbor = cbor;
		this.route = route;
		this.text = new PayloadText(route.remedies(), true);
		this.bare = new BareValues(conversionService, target);
		this.target = target;
		this.nullable = nullable;
	}

	/** Whether values of a class can be read without a message converter or a format. */
	public static boolean isScalar(Class<?> type) {
		return BareValues.isScalar(type);
	}

	/** Whether the application has its own converter from text to the type. */
	public boolean hasOwnConverter() {
		return this.bare.hasOwnConverter();
	}

	/**
	 * Finds out at the start that the content type of the route would fail its messages.
	 * @return the remedy, or {@code null} if something may read it
	 */
	public @Nullable String checkContentType() {
		String contentType = this.route.contentType();
		boolean readable = !this.route.assumed() || !this.converters.isEmpty()
				|| ContentTypes.isJsonOrVague(contentType) || binaryFormat(contentType) != null
				|| (!ContentTypes.isCbor(contentType) && this.bare.hasOwnConverter());
		return readable ? null : this.route.remedies().noConverter(contentType, false);
	}

	/**
	 * Converts a payload.
	 * @param message the delivery for the message converters, or {@code null} to ask none
	 * @return the value, which may be {@link Reinterpreted}
	 * @throws UnreadablePayloadException if it cannot
	 */
	public @Nullable Object convert(MqttDelivery delivery, @Nullable Message<?> message) {
		if (delivery.payload().length == 0) {
			return this.nullable ? null : readEmpty(delivery, message);
		}
		Object value = null;
		if (message != null) {
			boolean recoded = !ContentTypes.charset(delivery.contentType()).equals(StandardCharsets.UTF_8);
			value = this.converters.convert(message, recoded ? () -> this.text.toUtf8(delivery) : null);
		}
		value = (value != null) ? value : read(delivery, message);
		if (value == null && !this.nullable) {
			throw this.bare.hasOwnConverter()
					? this.target.failure("it is null, or the application's Converter returned null; " + OPTIONAL, null)
					: empty(null);
		}
		return value;
	}

	/** In Protocol Buffers, a message with only default values has no bytes. */
	private Object readEmpty(MqttDelivery delivery, @Nullable Message<?> message) {
		PayloadDecoder binary = binaryFormat(delivery.contentType());
		Object value;
		try {
			value = (message != null) ? this.converters.convert(message, null) : null;
			if (value == null && binary != null && binary != this.cbor) {
				value = decode(binary, delivery.payload());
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

	private @Nullable PayloadDecoder binaryFormat(@Nullable String contentType) {
		if (this.cbor != null && ContentTypes.isCbor(contentType)) {
			return this.cbor;
		}
		return (this.format != null && !this.format.isJson() && this.format.accepts(contentType)) ? this.format : null;
	}

	private @Nullable Object read(MqttDelivery delivery, @Nullable Message<?> declined) {
		String contentType = delivery.contentType();
		PayloadDecoder binary = binaryFormat(contentType);
		if (binary != null) {
			return decode(binary, delivery.payload());
		}
		boolean vague = ContentTypes.isJsonOrVague(contentType);
		if (!vague && (ContentTypes.isCbor(contentType) || !this.bare.hasOwnConverter())) {
			throw noConverter(delivery);
		}
		byte[] utf8 = this.text.toUtf8(delivery);
		int start = 0;
		while (start < utf8.length && Character.isWhitespace(utf8[start])) {
			start++;
		}
		if (start == utf8.length) {
			throw this.target.failure("it has only white space or NUL bytes", null);
		}
		PayloadDecoder json = (vague && this.format != null && this.format.isJson()) ? this.format : null;
		// A converter may accept as JSON what it has declined under a vague label.
		Message<?> relabelled = (json != null && declined != null && !json.accepts(contentType)) ? declined : null;
		boolean own = this.bare.hasOwnConverter();
		if (json == null || (BareValues.isBare(utf8[start]) && (own || (this.bare.isScalar() && !isLiteral(utf8))))) {
			return readText(delivery, utf8, json, declined);
		}
		try {
			return readJson(json, utf8, relabelled);
		}
		catch (UnreadablePayloadException ex) {
			// Invalid bytes are reported as such, and not as a syntax error.
			String value = textOf(delivery, utf8);
			if (!json.hasOtherShape(ex.reason()) || !this.bare.supports(value)) {
				throw ex;
			}
			return readText(delivery, utf8, json, declined);
		}
	}

	private static boolean isLiteral(byte[] utf8) {
		return utf8.length > BareValues.LONGEST
				|| JSON_LITERAL.matcher(new String(utf8, StandardCharsets.UTF_8).strip()).matches();
	}

	private @Nullable Object readText(MqttDelivery delivery, byte[] utf8, @Nullable PayloadDecoder json,
			@Nullable Message<?> declined) {
		String value = textOf(delivery, utf8);
		if (value.equals("null")) {
			return null;
		}
		if (!this.bare.supports(value)) {
			throw noConverter(delivery);
		}
		return this.bare.convert(value,
				(json != null) ? (text) -> readJson(json, text.getBytes(StandardCharsets.UTF_8), declined) : null);
	}

	private String textOf(MqttDelivery delivery, byte[] utf8) {
		this.text.decode(delivery);
		return new String(utf8, StandardCharsets.UTF_8).strip();
	}

	private @Nullable Object readJson(PayloadDecoder json, byte[] payload, @Nullable Message<?> declined) {
		Object value = (declined != null) ? this.converters.convert(MessageBuilder.withPayload(payload)
			.copyHeaders(declined.getHeaders())
			.setHeader(MessageHeaders.CONTENT_TYPE, MimeTypeUtils.APPLICATION_JSON_VALUE)
			.build(), null) : null;
		return (value != null) ? value : decode(json, payload);
	}

	private @Nullable Object decode(PayloadDecoder format, byte[] payload) {
		try {
			return format.decode(payload);
		}
		catch (Exception ex) {
			throw this.target.failure(format.describe(ex), ex, format.isValueFree(ex));
		}
	}

	private UnreadablePayloadException noConverter(MqttDelivery delivery) {
		String contentType = delivery.contentType();
		return new UnreadablePayloadException("No converter for a payload "
				+ ((contentType != null) ? "of content type " + TopicNames.printable(contentType)
						: "without a content type")
				+ " to " + this.target.type().getTypeName() + ". "
				+ this.route.remedies().noConverter(contentType, DecodedDelivery.isLabelled(delivery)));
	}

	private UnreadablePayloadException empty(@Nullable Exception reason) {
		return new UnreadablePayloadException("The message has an empty payload or null, but a "
				+ this.target.raw().getTypeName() + " is required; " + OPTIONAL, reason);
	}

	/**
	 * The target of a conversion.
	 *
	 * @param hint additional information for converters, usually the parameter
	 * @param raw the class
	 * @param type the generic type without type variables
	 */
	public record Target(@Nullable Object hint, Class<?> raw, Type type) {

		UnreadablePayloadException failure(String cause, @Nullable Exception reason) {
			return failure(cause, reason, true);
		}

		UnreadablePayloadException failure(String cause, @Nullable Exception reason, boolean valueFree) {
			return new UnreadablePayloadException(
					"The payload cannot be converted to " + this.type.getTypeName() + ": " + cause, reason, valueFree);
		}

	}

}
