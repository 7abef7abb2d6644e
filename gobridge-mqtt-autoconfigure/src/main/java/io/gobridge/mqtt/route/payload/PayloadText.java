package io.gobridge.mqtt.route.payload;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Decodes payloads as text, and removes a byte order mark. Unlike {@code new String()},
 * it fails on invalid bytes, since a replacement character would hide a broken message.
 * Thread-safe.
 * <p>
 * The default charset is UTF-8. A UTF-16 byte order mark or the content type can select
 * another charset. If the declared charset is unknown or has one byte per character,
 * UTF-8 is still tried first. Any other declared charset is tried before UTF-8. To
 * prevent misreading, {@link RouteContent} removes a route's default charset if the
 * payload is valid UTF-8, and a byte order mark or MQTT's payload format indicator marks
 * it as UTF-8.
 */
public final class PayloadText {

	private static final String BYTE_ORDER_MARK = "\uFEFF";

	/**
	 * Finds the charset parameter, even if the rest of the content type is invalid, as in
	 * {@code JSON;charset=GBK}.
	 */
	private static final Pattern CHARSET = Pattern.compile("(?i);\\s*+charset\\s*+=\\s*+[\"']?([^\\s;\"']++)");

	/**
	 * Caches the last parsed content type, since the messages of a route usually have the
	 * same content type. The value is immutable, so threads may replace it without
	 * synchronization.
	 */
	private Declared last = new Declared("", null, false);

	private final PayloadRemedies remedies;

	private final boolean converted;

	/**
	 * Creates a decoder.
	 * @param converted whether a {@code MessageConverter} could read the target type, in
	 * which case error messages suggest adding a converter
	 */
	public PayloadText(PayloadRemedies remedies, boolean converted) {
		this.remedies = remedies;
		this.converted = converted;
	}

	/**
	 * Decodes a payload.
	 * @throws UnreadablePayloadException if it is not text
	 */
	public String decode(MqttDelivery delivery) {
		byte[] payload = delivery.payload();
		Declared declared = declared(delivery.contentType());
		String text = (declared != null && declared.multiByte) ? decode(payload, declared.charset) : null;
		if (text == null) {
			// Try UTF-8 before a declared single-byte charset: some libraries label UTF-8
			// as Latin-1, and real Latin-1 is hardly ever valid UTF-8.
			text = isAscii(payload) ? new String(payload, StandardCharsets.ISO_8859_1)
					: decode(payload, StandardCharsets.UTF_8);
		}
		if (text == null) {
			text = decodeOther(delivery, declared);
		}
		return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
	}

	/**
	 * Converts a JSON object, array or string in a declared charset to UTF-8. Jackson
	 * would take the bytes for UTF-8, and silently misread byte sequences that are valid
	 * in both charsets.
	 * @return {@code null} if the payload is to be read as it is
	 */
	byte @Nullable [] recodeJson(MqttDelivery delivery) {
		Declared declared = declared(delivery.contentType());
		if (declared == null || declared.charset == null || declared.charset.equals(StandardCharsets.UTF_8)) {
			return null;
		}
		String json;
		try {
			json = decode(delivery);
		}
		catch (UnreadablePayloadException ex) {
			return null;
		}
		// Use the decoded text only if it begins like JSON. UTF-8 that is wrongly
		// labelled as UTF-16 decodes without an error too.
		String content = json.stripLeading();
		return (content.isEmpty() || BareValues.isBare(content.charAt(0))) ? null
				: json.getBytes(StandardCharsets.UTF_8);
	}

	private String decodeOther(MqttDelivery delivery, @Nullable Declared declared) {
		byte[] payload = delivery.payload();
		if (Inflation.isGzip(payload)) {
			throw compressed(delivery, "gzip", "gzip");
		}
		boolean marked = startsWith(payload, 0xFF, 0xFE) || startsWith(payload, 0xFE, 0xFF);
		Charset charset = marked ? StandardCharsets.UTF_16 : (declared != null) ? declared.charset : null;
		String text = decode(payload, charset);
		if (text != null) {
			return text;
		}
		refuseCompressed(delivery);
		if (ContentTypes.isCbor(delivery.contentType())) {
			throw new UnreadablePayloadException("The payload is CBOR, and not text. Take byte[], or the type that it "
					+ "holds, which needs " + PayloadRemedies.CBOR_MODULE);
		}
		throw new UnreadablePayloadException("The payload is not valid "
				+ ((charset != null) ? charset.name() : "UTF-8, and its content type names no known charset") + ". "
				+ this.remedies.notText(DecodedDelivery.isLabelled(delivery), this.converted));
	}

	/**
	 * Throws an exception that explains an unreadable payload, if it begins with the
	 * signature of gzip or zlib.
	 */
	void refuseCompressed(MqttDelivery delivery) {
		if (Inflation.isGzip(delivery.payload())) {
			throw compressed(delivery, "gzip", "gzip");
		}
		// Require zlib's usual first byte, 0x78. Its other valid first bytes declare
		// smaller windows, and plain text can match such a header by chance.
		if (Inflation.isZlib(delivery.payload()) && delivery.payload()[0] == 0x78) {
			throw compressed(delivery, "zlib", "deflate");
		}
	}

	private UnreadablePayloadException compressed(MqttDelivery delivery, String method, String encoding) {
		return new UnreadablePayloadException(
				"The payload is compressed with " + method + (DecodedDelivery.isInflated(delivery)
						? " a second time. Take byte[] and inflate it" : ". " + this.remedies.compressed(encoding)));
	}

	static @Nullable Charset findCharset(String contentType) {
		Matcher parameter = CHARSET.matcher(contentType);
		try {
			return parameter.find() ? Charset.forName(parameter.group(1)) : null;
		}
		catch (IllegalArgumentException ex) {
			return null;
		}
	}

	private static @Nullable String decode(byte[] payload, @Nullable Charset charset) {
		if (charset == null) {
			return null;
		}
		// Detect little-endian text: .NET labels it as UTF-16 and writes no byte order
		// mark, so Java would read it as big-endian.
		boolean littleEndian = charset.equals(StandardCharsets.UTF_16) && payload.length > 1 && payload[0] != 0
				&& payload[1] == 0;
		try {
			return (littleEndian ? StandardCharsets.UTF_16LE : charset).newDecoder()
				.decode(ByteBuffer.wrap(payload))
				.toString();
		}
		catch (CharacterCodingException ex) {
			return null;
		}
	}

	static boolean isUtf8(byte[] payload) {
		return isAscii(payload) || decode(payload, StandardCharsets.UTF_8) != null;
	}

	private static boolean isAscii(byte[] payload) {
		for (byte b : payload) {
			if (b < 0) {
				return false;
			}
		}
		return true;
	}

	private static boolean startsWith(byte[] payload, int first, int second) {
		return payload.length > 1 && payload[0] == (byte) first && payload[1] == (byte) second;
	}

	private @Nullable Declared declared(@Nullable String contentType) {
		if (contentType == null || contentType.indexOf(';') < 0) {
			return null;
		}
		Declared declared = this.last;
		if (!declared.contentType.equals(contentType)) {
			declared = Declared.of(contentType);
			this.last = declared;
		}
		return declared;
	}

	/**
	 * The charset of a content type with parameters.
	 *
	 * @param charset {@code null} if there is none, or it is unknown
	 * @param multiByte whether it is a multi-byte charset other than UTF-8, which is
	 * tried before UTF-8
	 */
	private record Declared(String contentType, @Nullable Charset charset, boolean multiByte) {

		static Declared of(String contentType) {
			Charset charset = findCharset(contentType);
			return new Declared(contentType, charset, charset != null && !charset.equals(StandardCharsets.UTF_8)
					&& (!charset.canEncode() || charset.newEncoder().maxBytesPerChar() > 1));
		}

	}

}
