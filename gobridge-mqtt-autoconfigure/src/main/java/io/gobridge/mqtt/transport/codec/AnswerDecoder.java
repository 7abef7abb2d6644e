package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the four packets of a publish that are not PUBLISH (MQTT 5, sections 3.4 to
 * 3.7) and hands them on at once. One per connection.
 */
@RunsOn(RunsOn.Kind.WIRE)
public final class AnswerDecoder {

	private static final long ALLOWED = PropertyCursor.setOf(PropertyCursor.REASON_STRING,
			PropertyCursor.USER_PROPERTY);

	private final ConnectionListener listener;

	private final PropertyCursor cursor = new PropertyCursor();

	public AnswerDecoder(ConnectionListener listener) {
		this.listener = listener;
	}

	/**
	 * Decodes one packet and calls the listener with it.
	 * @param type PUBACK, PUBREC, PUBREL or PUBCOMP
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @throws MalformedPacketException if the packet must not come; the listener was not
	 * called then
	 */
	public void decode(int type, byte[] buffer, int start, int end) throws MalformedPacketException {
		int packetId = packetId(type, buffer, start, end, 2);
		int length = end - start;
		int reasonCode = ReasonCodes.SUCCESS;
		if (length > 2) {
			AllowedReasonCodes allowed = (type == PacketType.PUBACK || type == PacketType.PUBREC)
					? AllowedReasonCodes.PUBLISH_RECEIVED : AllowedReasonCodes.PUBLISH_RELEASED;
			reasonCode = allowed.check(buffer[start + 2] & 0xFF);
		}
		String reasonString = (length > 3) ? reasonString(buffer, start + 3, end) : null;
		tell(type, packetId, reasonCode, reasonString);
	}

	private void tell(int type, int packetId, int reasonCode, @Nullable String reasonString) {
		switch (type) {
			case PacketType.PUBACK -> this.listener.answered(PublishAnswer.PUBACK, packetId, reasonCode, reasonString);
			case PacketType.PUBREC -> this.listener.answered(PublishAnswer.PUBREC, packetId, reasonCode, reasonString);
			case PacketType.PUBCOMP ->
				this.listener.answered(PublishAnswer.PUBCOMP, packetId, reasonCode, reasonString);
			case PacketType.PUBREL -> this.listener.released(packetId);
			default -> throw new IllegalArgumentException("Packet type " + type);
		}
	}

	/**
	 * Uses what can be read of a packet that {@link #decode} has refused: the publish
	 * that it answers would otherwise be sent again, and get the same answer.
	 */
	public void salvage(int type, byte[] buffer, int start, int end) {
		int packetId = salvagePacketId(buffer, start, end);
		if (packetId != 0) {
			tell(type, packetId, (end - start > 2) ? buffer[start + 2] & 0xFF : ReasonCodes.SUCCESS, null);
		}
	}

	private @Nullable String reasonString(byte[] buffer, int start, int end) throws MalformedPacketException {
		try {
			this.cursor.openLast(buffer, start, end, ALLOWED);
			return this.cursor.reasonString();
		}
		finally {
			this.cursor.close();
		}
	}

	/**
	 * Reads the packet identifier that every answer begins with (MQTT 5, section 2.2.1).
	 * @param shortest the least number of bytes in a body
	 * @throws MalformedPacketException if the body is shorter or the identifier is 0
	 */
	static int packetId(int type, byte[] buffer, int start, int end, int shortest) throws MalformedPacketException {
		int length = end - start;
		if (length < shortest) {
			throw MalformedPacketException.malformed("Packet of type " + type + " with a body of " + length + " bytes");
		}
		int packetId = PacketFrames.unsigned16(buffer, start);
		if (packetId == 0) {
			throw MalformedPacketException.malformed("Packet of type " + type + " with packet identifier 0");
		}
		return packetId;
	}

	/** Reads the packet identifier of a packet that breaks a rule, 0 if there is none. */
	static int salvagePacketId(byte[] buffer, int start, int end) {
		return (end - start < 2) ? 0 : PacketFrames.unsigned16(buffer, start);
	}

}
