package io.gobridge.mqtt.inbox.queue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * Encodes and decodes the messages in an inbox. Files of format 1 contain no QoS 0
 * messages.
 */
final class MessageCodec {

	private static final int QOS_2 = 1;

	private static final int RETAINED = 2;

	private static final int DUPLICATE = 4;

	private static final int UTF_8 = 8;

	private static final int PROPERTIES = 16;

	private static final int QOS_0 = 32;

	private MessageCodec() {
	}

	static byte[] encode(MqttDelivery message, int[] identifiers) {
		Duration expiry = message.messageExpiry();
		boolean properties = expiry != null || message.contentType() != null || message.responseTopic() != null
				|| message.correlationData() != null || !message.userProperties().isEmpty();
		int flags = ((message.qos() == 2) ? QOS_2 : 0) | ((message.qos() == 0) ? QOS_0 : 0)
				| (message.retained() ? RETAINED : 0) | (message.duplicate() ? DUPLICATE : 0)
				| (message.payloadIsUtf8() ? UTF_8 : 0) | (properties ? PROPERTIES : 0);
		byte[] topic = message.topic().getBytes(StandardCharsets.UTF_8);
		byte[] payload = message.payload();
		// The argument is the initial size of the buffer. With properties, the exact size
		// is unknown, so the payload is left out on purpose. The writer then grows the
		// buffer to fit a large payload exactly. If the initial size were only slightly
		// too small, the writer would double the buffer instead.
		FieldWriter fields = new FieldWriter(
				9 + topic.length + 4 * identifiers.length + (properties ? 256 : payload.length))
			.writeByte(flags)
			.writeBytes(topic)
			.writeInt(identifiers.length);
		for (int identifier : identifiers) {
			fields.writeInt(identifier);
		}
		if (properties) {
			fields.writeText(message.contentType())
				.writeText(message.responseTopic())
				.writeBytes(message.correlationData())
				.writeLong((expiry != null) ? expiry.toMillis() : -1)
				.writeUserProperties(message.userProperties());
		}
		return fields.writeRest(payload).toByteArray();
	}

	static String topic(byte[] value) {
		FieldReader fields = new FieldReader(value);
		fields.readByte();
		return fields.readText();
	}

	/**
	 * Decodes a message.
	 * @param repeated whether a handler may have had the message before, which marks it
	 * as a duplicate
	 */
	static MqttDelivery decode(byte[] value, String session, long receivedAt, boolean repeated) {
		FieldReader fields = new FieldReader(value);
		int flags = fields.readByte();
		String topic = fields.readText();
		Integer[] identifiers = new Integer[fields.readInt()];
		Arrays.setAll(identifiers, (index) -> fields.readInt());
		boolean properties = (flags & PROPERTIES) != 0;
		String contentType = properties ? fields.readOptionalText() : null;
		String responseTopic = properties ? fields.readOptionalText() : null;
		byte[] correlationData = properties ? fields.readOptionalBytes() : null;
		long expiry = properties ? fields.readLong() : -1;
		UserProperties userProperties = properties ? fields.readUserProperties() : UserProperties.empty();
		int qos = ((flags & QOS_0) != 0) ? 0 : ((flags & QOS_2) != 0) ? 2 : 1;
		return new StoredDelivery(topic, fields.readRest(), qos, (flags & RETAINED) != 0,
				repeated || (flags & DUPLICATE) != 0, contentType, responseTopic, correlationData,
				(expiry >= 0) ? Duration.ofMillis(expiry) : null, (flags & UTF_8) != 0, userProperties,
				List.of(identifiers), session, Instant.ofEpochMilli(receivedAt));
	}

}
