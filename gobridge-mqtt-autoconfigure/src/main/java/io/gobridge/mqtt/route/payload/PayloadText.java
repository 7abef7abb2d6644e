package io.gobridge.mqtt.route.payload;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Decodes payloads in the charset that their content type names, or else as UTF-8. Unlike
 * {@code new String()}, it fails on invalid bytes, since a replacement character would
 * hide a broken message. Thread-safe.
 *
 * @param converted whether a {@code MessageConverter} could read the target type, in
 * which case error messages suggest adding a converter
 */
public record PayloadText(PayloadRemedies remedies, boolean converted) {

	private static final String BYTE_ORDER_MARK = "\uFEFF";

	private static final char REPLACEMENT = '\uFFFD';

	private static final byte[] UTF_8_MARK = BYTE_ORDER_MARK.getBytes(StandardCharsets.UTF_8);

	/**
	 * Decodes a payload, without its byte order mark.
	 * @throws UnreadablePayloadException if it is not text
	 */
	public String decode(MqttDelivery delivery) {
		Charset charset = ContentTypes.charset(delivery.contentType());
		try {
			// The strict decoder is slower, and takes three times the heap.
			String text = new String(delivery.payload(), charset);
			if (text.indexOf(REPLACEMENT) >= 0) {
				charset.newDecoder().decode(ByteBuffer.wrap(delivery.payload()));
			}
			return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
		}
		catch (CharacterCodingException ex) {
			throw new UnreadablePayloadException(ContentTypes.isCbor(delivery.contentType())
					? "The payload is CBOR, and not text. Take byte[], or the type that it holds, which needs "
							+ PayloadRemedies.CBOR_MODULE
					: "The payload is not valid " + charset.name() + ". "
							+ this.remedies.notText(DecodedDelivery.isLabelled(delivery), this.converted));
		}
	}

	/**
	 * Returns a payload in UTF-8, without a byte order mark or trailing NULs. Firmware in
	 * C sends the NUL that ends its string, or the rest of its buffer. A payload that
	 * needs no change is neither copied nor validated.
	 */
	byte[] toUtf8(MqttDelivery delivery) {
		byte[] bytes = ContentTypes.charset(delivery.contentType()).equals(StandardCharsets.UTF_8) ? delivery.payload()
				: decode(delivery).getBytes(StandardCharsets.UTF_8);
		int mark = UTF_8_MARK.length;
		int start = (bytes.length >= mark && Arrays.equals(bytes, 0, mark, UTF_8_MARK, 0, mark)) ? mark : 0;
		int end = bytes.length;
		for (int i = end - 1; i >= start && (bytes[i] == 0 || Character.isWhitespace(bytes[i])); i--) {
			end = (bytes[i] == 0) ? i : end;
		}
		return (end - start == bytes.length) ? bytes : Arrays.copyOfRange(bytes, start, end);
	}

}
