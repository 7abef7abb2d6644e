package io.gobridge.mqtt.actuate;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.deadletter.DeadLetterCause;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;

/**
 * Describes the properties and payload of a message. The payload, the correlation data
 * and the values of user properties pass through the sanitizer. The sanitizer sees them
 * under the keys {@code payload}, {@code correlationData} and the name of each user
 * property.
 */
final class MessageDescriber {

	static final String TEXT = "utf-8";

	static final String BASE64 = "base64";

	/** The field that is true if a value was masked or changed by a sanitizer. */
	static final String MASKED = "masked";

	private final Sanitizer sanitizer;

	private final boolean sanitized;

	MessageDescriber(Iterable<SanitizingFunction> sanitizers) {
		this.sanitizer = new Sanitizer(sanitizers);
		this.sanitized = sanitizers.iterator().hasNext();
	}

	/**
	 * Describes a message's payload and properties. The result lacks the topic, QoS,
	 * retain flag and time of arrival.
	 */
	Map<String, @Nullable Object> describe(MqttDelivery delivery, boolean shown) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("contentType", delivery.contentType());
		described.put("responseTopic", delivery.responseTopic());
		described.put("messageExpiry", (delivery.messageExpiry() != null) ? delivery.messageExpiry().toString() : null);
		described.put("duplicate", delivery.duplicate());
		described.put("payloadIsUtf8", delivery.payloadIsUtf8());
		described.put("subscriptionIdentifiers", delivery.subscriptionIdentifiers());
		Masking masking = new Masking(shown);
		byte[] correlationData = delivery.correlationData();
		described.put("correlationData",
				(correlationData != null) ? masking.apply("correlationData", base64(correlationData)) : null);
		described.put("userProperties", userProperties(delivery.userProperties(), masking));
		putPayload(described, delivery.payload(), text(delivery.payload()), masking);
		return described;
	}

	/**
	 * Describes a payload of which only the first bytes were recorded, or no bytes if
	 * {@code start} is {@code null}. If the application has sanitizers, a truncated
	 * payload is masked, since a sanitizer may not recognise a secret that was cut off.
	 * @param size the size of the whole payload
	 */
	Map<String, @Nullable Object> describeStart(byte @Nullable [] start, int size, boolean shown) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		boolean truncated = start != null && start.length < size;
		described.put("payloadTruncated", truncated);
		if (start == null) {
			described.put("payloadEncoding", null);
			described.put("payload", null);
			described.put(MASKED, true);
		}
		else {
			putPayload(described, start, truncated ? wholeCharacters(start) : text(start),
					new Masking(shown && !(truncated && this.sanitized)));
		}
		return described;
	}

	private static void putPayload(Map<String, @Nullable Object> described, byte[] payload, @Nullable String text,
			Masking masking) {
		described.put("payloadEncoding", (text != null) ? TEXT : BASE64);
		described.put("payload", masking.apply("payload", (text != null) ? text : base64(payload)));
		described.put(MASKED, masking.changed);
	}

	/** Decodes UTF-8 like {@link #text}, but ignores an incomplete last character. */
	private static @Nullable String wholeCharacters(byte[] start) {
		CharBuffer text = CharBuffer.allocate(start.length);
		CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(start), text, false);
		return result.isError() ? null : text.flip().toString();
	}

	/**
	 * Describes the user properties as a list rather than a map, since a name may occur
	 * more than once and the order matters.
	 */
	private static List<Map<String, @Nullable Object>> userProperties(UserProperties properties, Masking masking) {
		List<Map<String, @Nullable Object>> described = new ArrayList<>();
		for (UserProperties.Entry entry : properties) {
			Map<String, @Nullable Object> property = new LinkedHashMap<>();
			property.put("name", entry.name());
			property.put("value", masking.apply(entry.name(), entry.value()));
			described.add(property);
		}
		return described;
	}

	/**
	 * Describes a chain of exceptions, outermost first.
	 * @param shown whether the caller may see the text of the outermost exception
	 * @param innerShown whether the caller may see the texts of its causes
	 */
	List<Map<String, @Nullable Object>> causes(List<DeadLetterCause> chain, boolean shown, boolean innerShown) {
		List<Map<String, @Nullable Object>> causes = new ArrayList<>();
		for (DeadLetterCause cause : chain) {
			Map<String, @Nullable Object> described = new LinkedHashMap<>();
			described.put("exceptionClass", cause.exceptionClass());
			described.put("message",
					exceptionMessage(cause.message(), (causes.isEmpty() ? shown : innerShown) || cause.valueFree()));
			described.put("frames", cause.frames());
			described.put("omittedFrames", cause.omittedFrames());
			causes.add(described);
		}
		return causes;
	}

	/**
	 * Describes a chain of exceptions without access to the MQTT message that caused
	 * them. The text of an inner cause might quote a value that a sanitizer would hide.
	 * If the application has sanitizers, such a text is therefore masked, unless the
	 * cause is marked as {@code valueFree}.
	 */
	List<Map<String, @Nullable Object>> causes(List<DeadLetterCause> chain, boolean shown) {
		return causes(chain, shown, shown && !this.sanitized);
	}

	@Nullable Object exceptionMessage(@Nullable String text, boolean shown) {
		return value("exceptionMessage", text, shown);
	}

	/** Returns a value after sanitizing, or the mask if values are not shown. */
	@Nullable Object value(String key, @Nullable String value, boolean shown) {
		return (value != null) ? this.sanitizer.sanitize(new SanitizableData(null, key, value), shown) : null;
	}

	private static String base64(byte[] bytes) {
		return Base64.getEncoder().encodeToString(bytes);
	}

	/** The payload as text, or {@code null} if it is not UTF-8. */
	static @Nullable String text(byte[] payload) {
		try {
			return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
		}
		catch (CharacterCodingException ex) {
			return null;
		}
	}

	/**
	 * Sanitizes the values of one message, and records whether any value was changed.
	 */
	private final class Masking {

		private final boolean shown;

		private boolean changed;

		Masking(boolean shown) {
			this.shown = shown;
			this.changed = !shown;
		}

		@Nullable Object apply(String key, String value) {
			Object sanitized = value(key, value, this.shown);
			this.changed |= !value.equals(sanitized);
			return sanitized;
		}

	}

}
