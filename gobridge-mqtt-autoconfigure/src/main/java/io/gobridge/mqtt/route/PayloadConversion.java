package io.gobridge.mqtt.route;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.ClassUtils;
import org.springframework.util.InvalidMimeTypeException;
import org.springframework.util.MimeTypeUtils;

/**
 * Converts payloads to the type of one parameter, with the first converter of the
 * application that supports the content type and the target type, or else with the
 * built-in format. Only builds a message if there are converters. Only what that format
 * refuses is cleaned and read again, as JSON or as a bare value.
 */
final class PayloadConversion {

	/** Content types that say JSON in another way, or nothing about the format. */
	private static final Pattern VAGUE = Pattern
		.compile("(?is)\\s*(|\\*/\\*|text/plain|(application|binary)/octet-stream"
				+ "|(application/|text/)?(x-)?(json|text|plain|string)|utf-?8)\\s*(;.*)?");

	private final MessageConverter[] converters;

	private final @Nullable PayloadFormat format;

	private final PayloadFormat.@Nullable Decoder decoder;

	private final PayloadText text = new PayloadText();

	private final BareValues bare;

	private final Target target;

	private final boolean nullable;

	/**
	 * Creates the conversion.
	 * @param owner who reads the payloads, as the subject of a log line
	 */
	PayloadConversion(HandlerMethodSettings settings, Target target, boolean nullable, String owner) {
		PayloadFormat format = settings.format();
		this.converters = settings.converters().toArray(MessageConverter[]::new);
		this.format = format;
		this.decoder = (format instanceof BuiltInPayloadFormat json) ? json.decoder(target.type(), owner)
				: (format != null) ? format.decoder(target.type()) : null;
		this.bare = new BareValues(settings.conversionService(), target.type());
		this.target = target;
		this.nullable = nullable;
	}

	/** Asks the message converters first. */
	@Nullable Object convert(HandlerInvocation invocation) {
		MqttDelivery delivery = invocation.delivery();
		Message<?> message = (delivery.payload().length > 0) ? invocation.message() : null;
		Object value = (message != null) ? convert(message) : null;
		return (value != null) ? value : decode(delivery, message);
	}

	/** For an application without message converters. */
	@Nullable Object decode(MqttDelivery delivery) {
		return decode(delivery, null);
	}

	private @Nullable Object decode(MqttDelivery delivery, @Nullable Message<?> declined) {
		Object value = (delivery.payload().length > 0) ? read(delivery, declined) : null;
		if (value == null && !this.nullable) {
			throw empty(this.target.raw());
		}
		return value;
	}

	private @Nullable Object read(MqttDelivery delivery, @Nullable Message<?> declined) {
		byte[] payload = delivery.payload();
		MqttConversionException refusal = null;
		if (BareValues.isBare(payload[0]) && this.bare.hasOwnConverter()) {
			// Before JSON, which would take 1 for the second constant of an enum.
			try {
				String value = withoutPadding(this.text.decode(delivery)).strip();
				if (!value.isEmpty() && BareValues.isBare(value.charAt(0)) && !value.equals("null")) {
					return this.bare.convertWithOwn(value);
				}
			}
			catch (MqttConversionException ex) {
				refusal = ex;
			}
		}
		String contentType = delivery.contentType();
		MqttConversionException failure = null;
		if (this.format != null && this.format.accepts(contentType)) {
			try {
				return decode(payload);
			}
			catch (MqttConversionException ex) {
				if (!(this.format instanceof BuiltInPayloadFormat) || exceedsLimit(ex)) {
					throw ex;
				}
				failure = ex;
			}
		}
		else if (contentType != null && !VAGUE.matcher(contentType).matches()) {
			throw (refusal != null) ? refusal : noConverter(contentType);
		}
		return readAsText(delivery, declined, failure, refusal);
	}

	/**
	 * Reads what the format could not, or has not tried.
	 * @param failure why the format could not
	 * @param refusal why the application's converter from text could not
	 */
	private @Nullable Object readAsText(MqttDelivery delivery, @Nullable Message<?> declined,
			@Nullable MqttConversionException failure, @Nullable MqttConversionException refusal) {
		String clean = withoutPadding(this.text.decode(delivery));
		boolean json = this.format instanceof BuiltInPayloadFormat;
		MqttConversionException last = failure;
		if (json && (failure == null || !Arrays.equals(clean.getBytes(StandardCharsets.UTF_8), delivery.payload()))) {
			try {
				return readJson(clean, declined);
			}
			catch (MqttConversionException ex) {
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
			return this.bare.convertWithOwn(value);
		}
		if (this.bare.supports(value)) {
			return this.bare.convert(value, json ? (quoted) -> readJson(quoted, declined) : null);
		}
		throw (last != null) ? last : noConverter(delivery.contentType());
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
			.setHeader(MqttMessageHeaders.CONTENT_TYPE, MimeTypeUtils.APPLICATION_JSON_VALUE)
			.build()) : null;
		return (value != null) ? value : decode(payload);
	}

	private @Nullable Object decode(byte[] payload) {
		try {
			return Objects.requireNonNull(this.decoder).decode(payload);
		}
		catch (Exception ex) {
			throw failure(Objects.requireNonNull(this.format).describe(ex), ex);
		}
	}

	private boolean exceedsLimit(MqttConversionException failure) {
		return this.format instanceof BuiltInPayloadFormat json && failure.reason() instanceof Exception reason
				&& json.exceedsLimit(reason);
	}

	private @Nullable Object convert(Message<?> message) {
		for (MessageConverter converter : this.converters) {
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
				String cause = (this.format != null && ex.getCause() instanceof Exception inner)
						? ": " + this.format.describe(inner) : "";
				throw failure(ex.getClass().getSimpleName() + " of " + converter.getClass().getSimpleName() + cause,
						ex);
			}
			if (value != null) {
				if (!ClassUtils.isAssignableValue(this.target.raw(), value)) {
					throw failure(
							converter.getClass().getSimpleName() + " returned a " + value.getClass().getTypeName(),
							null);
				}
				return value;
			}
		}
		return null;
	}

	private MqttConversionException noConverter(@Nullable String contentType) {
		return new MqttConversionException("No converter for a payload " + ((contentType != null)
				? "of content type " + TopicNames.printable(contentType) : "without a content type") + " to "
				+ this.target.type().getTypeName());
	}

	static MqttConversionException empty(Class<?> type) {
		return new MqttConversionException("The message has an empty payload or null, but a " + type.getTypeName()
				+ " is required; an Optional or @Nullable parameter would take it");
	}

	private MqttConversionException failure(String reason, @Nullable Exception ex) {
		return failure(this.target.type(), reason, ex);
	}

	static MqttConversionException failure(Type type, String reason, @Nullable Exception ex) {
		return new MqttConversionException("The payload cannot be converted to " + type.getTypeName() + ": " + reason,
				ex);
	}

	/**
	 * The target of a conversion.
	 *
	 * @param hint additional information for converters, usually the parameter
	 * @param raw the class
	 * @param type the generic type without type variables
	 */
	record Target(@Nullable Object hint, Class<?> raw, Type type) {
	}

}
