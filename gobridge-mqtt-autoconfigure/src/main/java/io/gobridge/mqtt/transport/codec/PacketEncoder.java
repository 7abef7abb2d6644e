package io.gobridge.mqtt.transport.codec;

import java.util.List;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SubscriptionRequest;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the packets that we send. What cannot be sent is refused with an
 * {@link IllegalArgumentException} before the first byte is written, so the buffer always
 * holds whole packets.
 */
public final class PacketEncoder {

	/** The largest number that a variable byte integer can hold. */
	private static final int MAXIMUM_NUMBER = 268_435_455;

	private static final long MAXIMUM_FOUR_BYTES = 0xFFFF_FFFFL;

	/** Encodes MQTT 5. */
	public static final PacketEncoder MQTT_5 = new PacketEncoder(true);

	/** Encodes MQTT 3.1.1: leaves out what that version does not have. */
	static final PacketEncoder MQTT_3_1_1 = new PacketEncoder(false);

	/** Whether packets have properties and reason codes. */
	private final boolean extended;

	private PacketEncoder(boolean extended) {
		this.extended = extended;
	}

	public static PacketEncoder of(ProtocolVersion protocol) {
		return (protocol == ProtocolVersion.MQTT_5) ? MQTT_5 : MQTT_3_1_1;
	}

	/**
	 * Encodes a PUBACK.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 * @param reasonCode the reason code, 0 for success
	 */
	public void pubAck(OutboundBuffer out, int packetId, int reasonCode) {
		answer(out, PacketType.PUBACK << 4, packetId, reasonCode);
	}

	/**
	 * Encodes a PUBREC.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 * @param reasonCode the reason code, 0 for success
	 */
	public void pubRec(OutboundBuffer out, int packetId, int reasonCode) {
		answer(out, PacketType.PUBREC << 4, packetId, reasonCode);
	}

	/**
	 * Encodes a PUBREL.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 */
	public void pubRel(OutboundBuffer out, int packetId) {
		answer(out, PacketType.PUBREL << 4 | 2, packetId, ReasonCodes.SUCCESS);
	}

	/**
	 * Encodes a PUBCOMP.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 * @param reasonCode the reason code, 0 for success, 0x92 for an unknown identifier
	 */
	public void pubComp(OutboundBuffer out, int packetId, int reasonCode) {
		answer(out, PacketType.PUBCOMP << 4, packetId, reasonCode);
	}

	private void answer(OutboundBuffer out, int header, int packetId, int reasonCode) {
		checkPacketId(packetId);
		out.ensureCapacity(5);
		out.put(header);
		// Success goes without saying (MQTT 5, section 3.4.2.1).
		boolean bare = reasonCode == ReasonCodes.SUCCESS || !this.extended;
		out.put(bare ? 2 : 3);
		out.putTwo(packetId);
		if (!bare) {
			out.put(reasonCode);
		}
	}

	/**
	 * Encodes a PINGREQ.
	 * @param out the buffer to write to
	 */
	public static void pingReq(OutboundBuffer out) {
		out.ensureCapacity(2);
		out.put(PacketType.PINGREQ << 4);
		out.put(0);
	}

	/**
	 * Encodes a DISCONNECT. In MQTT 3.1.1 it makes the broker discard the will, so there
	 * it is left out if anything is wrong.
	 * @param out the buffer to write to
	 * @param reasonCode the reason code, 0 for a normal one, or
	 * {@link BrokerConnection#FOR_GOOD}
	 */
	public void disconnect(OutboundBuffer out, int reasonCode) {
		out.ensureCapacity(9);
		if (reasonCode == ReasonCodes.SUCCESS) {
			out.put(PacketType.DISCONNECT << 4);
			out.put(0);
		}
		else if (this.extended && reasonCode == BrokerConnection.FOR_GOOD) {
			out.put(PacketType.DISCONNECT << 4);
			out.put(7);
			out.put(ReasonCodes.SUCCESS);
			out.put(5);
			out.put(PropertyCursor.SESSION_EXPIRY_INTERVAL);
			out.putTwo(0);
			out.putTwo(0);
		}
		else if (this.extended) {
			out.put(PacketType.DISCONNECT << 4);
			out.put(1);
			out.put(reasonCode);
		}
	}

	/**
	 * Encodes a SUBSCRIBE. The caller has to know whether No Local is allowed for a
	 * filter.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 * @param filters the filters, at least one
	 * @param subscriptionIdentifier the identifier for all of them, 0 for none
	 */
	public void subscribe(OutboundBuffer out, int packetId, List<SubscriptionRequest> filters,
			int subscriptionIdentifier) {
		checkPacketId(packetId);
		checkSome(filters);
		if (subscriptionIdentifier < 0 || subscriptionIdentifier > MAXIMUM_NUMBER) {
			throw new IllegalArgumentException("Subscription identifier " + subscriptionIdentifier
					+ " is not between 1 and " + MAXIMUM_NUMBER + ", or 0 for none");
		}
		int properties = (subscriptionIdentifier != 0) ? 1 + sizeOfNumber(subscriptionIdentifier) : 0;
		long length = 2L + (this.extended ? 1 + properties : 0);
		for (SubscriptionRequest filter : filters) {
			checkOptions(filter);
			length += 2L + filterLength(filter.filter()) + 1;
		}
		begin(out, PacketType.SUBSCRIBE << 4 | 2, length);
		out.putTwo(packetId);
		if (this.extended) {
			out.put(properties);
			if (subscriptionIdentifier != 0) {
				out.put(PropertyCursor.SUBSCRIPTION_IDENTIFIER);
				out.putNumber(subscriptionIdentifier);
			}
		}
		for (SubscriptionRequest filter : filters) {
			out.putText(filter.filter());
			out.put(!this.extended ? filter.qos() : filter.qos() | (filter.noLocal() ? 0x04 : 0)
					| (filter.retainAsPublished() ? 0x08 : 0) | (filter.retainHandling() << 4));
		}
	}

	/**
	 * Encodes an UNSUBSCRIBE.
	 * @param out the buffer to write to
	 * @param packetId the packet identifier
	 * @param filters the filters, at least one
	 */
	public void unsubscribe(OutboundBuffer out, int packetId, List<String> filters) {
		checkPacketId(packetId);
		checkSome(filters);
		long length = 2L + (this.extended ? 1 : 0);
		for (String filter : filters) {
			length += 2L + filterLength(filter);
		}
		begin(out, PacketType.UNSUBSCRIBE << 4 | 2, length);
		out.putTwo(packetId);
		if (this.extended) {
			out.put(0);
		}
		for (String filter : filters) {
			out.putText(filter);
		}
	}

	/**
	 * Returns the size of the PUBLISH packet of a message.
	 * @param publish the message
	 * @return the size of the whole packet in bytes
	 */
	public int sizeOf(OutboundPublish publish) {
		int length = checkLength(publishLength(publish, propertyLength(publish)));
		return 1 + sizeOfNumber(length) + length;
	}

	/**
	 * Encodes a PUBLISH.
	 * @param out the buffer to write to
	 * @param publish the message
	 * @param packetId the packet identifier, 0 at QoS 0
	 * @param duplicate whether this identifier was sent before
	 */
	public void publish(OutboundBuffer out, OutboundPublish publish, int packetId, boolean duplicate) {
		int qos = publish.qos();
		if (qos != 0) {
			checkPacketId(packetId);
		}
		else if (packetId != 0 || duplicate) {
			throw new IllegalArgumentException("A PUBLISH at QoS 0 has neither a packet identifier nor DUP");
		}
		int properties = propertyLength(publish);
		begin(out, PacketType.PUBLISH << 4 | (duplicate ? 0x08 : 0) | (qos << 1) | (publish.retain() ? 0x01 : 0),
				publishLength(publish, properties));
		out.putText(publish.topic());
		if (qos != 0) {
			out.putTwo(packetId);
		}
		if (this.extended) {
			out.putNumber(properties);
			putProperties(out, publish);
		}
		out.putBytes(publish.payload());
	}

	private long publishLength(OutboundPublish publish, int properties) {
		int qos = publish.qos();
		if (qos < 0 || qos > 2) {
			throw new IllegalArgumentException("QoS " + qos + " is not 0, 1 or 2");
		}
		return 2L + topicLength("topic", publish.topic()) + ((qos != 0) ? 2 : 0)
				+ (this.extended ? sizeOfNumber(properties) + properties : 0) + publish.payload().length;
	}

	private int propertyLength(OutboundPublish publish) {
		if (!this.extended) {
			return 0;
		}
		long length = 0;
		if (publish.payloadIsUtf8()) {
			length += 2;
		}
		Long expiry = publish.messageExpiry();
		if (expiry != null) {
			if (expiry < 0 || expiry > MAXIMUM_FOUR_BYTES) {
				throw new IllegalArgumentException(
						"Message expiry of " + expiry + " s is not between 0 and " + MAXIMUM_FOUR_BYTES);
			}
			length += 5;
		}
		if (publish.contentType() != null) {
			length += 3L + Utf8.length("content type", publish.contentType());
		}
		if (publish.responseTopic() != null) {
			length += 3L + topicLength("response topic", publish.responseTopic());
		}
		byte[] correlationData = publish.correlationData();
		if (correlationData != null) {
			if (correlationData.length > Utf8.MAXIMUM_LENGTH) {
				throw new IllegalArgumentException("The correlation data is " + correlationData.length
						+ " bytes long, more than the " + Utf8.MAXIMUM_LENGTH + " that MQTT allows");
			}
			length += 3L + correlationData.length;
		}
		for (UserProperties.Entry entry : publish.userProperties()) {
			length += 5L + Utf8.length("name of a user property", entry.name())
					+ Utf8.length("value of a user property", entry.value());
		}
		return checkLength(length);
	}

	private static void putProperties(OutboundBuffer out, OutboundPublish publish) {
		if (publish.payloadIsUtf8()) {
			out.put(PropertyCursor.PAYLOAD_FORMAT_INDICATOR);
			out.put(1);
		}
		Long expiry = publish.messageExpiry();
		if (expiry != null) {
			out.put(PropertyCursor.MESSAGE_EXPIRY_INTERVAL);
			out.putFour(expiry);
		}
		putText(out, PropertyCursor.CONTENT_TYPE, publish.contentType());
		putText(out, PropertyCursor.RESPONSE_TOPIC, publish.responseTopic());
		byte[] correlationData = publish.correlationData();
		if (correlationData != null) {
			out.put(PropertyCursor.CORRELATION_DATA);
			out.putTwo(correlationData.length);
			out.putBytes(correlationData);
		}
		for (UserProperties.Entry entry : publish.userProperties()) {
			out.put(PropertyCursor.USER_PROPERTY);
			out.putText(entry.name());
			out.putText(entry.value());
		}
	}

	private static void putText(OutboundBuffer out, int property, @Nullable String value) {
		if (value != null) {
			out.put(property);
			out.putText(value);
		}
	}

	private static void begin(OutboundBuffer out, int header, long length) {
		int checked = checkLength(length);
		out.ensureCapacity(5 + checked);
		out.put(header);
		out.putNumber(checked);
	}

	private static int sizeOfNumber(int value) {
		if (value < 128) {
			return 1;
		}
		if (value < 16_384) {
			return 2;
		}
		return (value < 2_097_152) ? 3 : 4;
	}

	private static int topicLength(String field, String topic) {
		int length = Utf8.length(field, topic);
		if (length == 0) {
			throw new IllegalArgumentException("The " + field + " is empty");
		}
		if (topic.indexOf('#') >= 0 || topic.indexOf('+') >= 0) {
			throw new IllegalArgumentException("The " + field + " has a wildcard in it");
		}
		return length;
	}

	private static int filterLength(String filter) {
		int length = Utf8.length("topic filter", filter);
		if (length == 0) {
			throw new IllegalArgumentException("The topic filter is empty");
		}
		return length;
	}

	private static void checkOptions(SubscriptionRequest filter) {
		if (filter.qos() < 0 || filter.qos() > 2) {
			throw new IllegalArgumentException("QoS " + filter.qos() + " is not 0, 1 or 2");
		}
		if (filter.retainHandling() < 0 || filter.retainHandling() > 2) {
			throw new IllegalArgumentException("Retain handling " + filter.retainHandling() + " is not 0, 1 or 2");
		}
	}

	private static void checkSome(List<?> filters) {
		if (filters.isEmpty()) {
			throw new IllegalArgumentException("There is no topic filter");
		}
	}

	private static void checkPacketId(int packetId) {
		if (packetId < 1 || packetId > 65_535) {
			throw new IllegalArgumentException("Packet identifier " + packetId + " is not between 1 and 65535");
		}
	}

	private static int checkLength(long length) {
		if (length > MAXIMUM_NUMBER) {
			throw new IllegalArgumentException("The packet would have " + length
					+ " bytes after its header, more than the " + MAXIMUM_NUMBER + " that MQTT allows");
		}
		return (int) length;
	}

}
