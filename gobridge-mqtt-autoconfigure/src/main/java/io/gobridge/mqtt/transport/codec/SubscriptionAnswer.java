package io.gobridge.mqtt.transport.codec;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SubscriptionAck;

/**
 * A SUBACK or UNSUBACK packet (MQTT 5, sections 3.9 and 3.11).
 *
 * @param packetId the packet identifier of the request
 * @param ack what the broker answered
 */
public record SubscriptionAnswer(int packetId, SubscriptionAck ack) {

	private static final long ALLOWED = PropertyCursor.setOf(PropertyCursor.REASON_STRING,
			PropertyCursor.USER_PROPERTY);

	/**
	 * Decodes a packet.
	 * @param type SUBACK or UNSUBACK
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @return the answer
	 * @throws MalformedPacketException if the packet must not come
	 */
	public static SubscriptionAnswer decode(int type, byte[] buffer, int start, int end)
			throws MalformedPacketException {
		int packetId = AnswerDecoder.packetId(type, buffer, start, end, 3);
		PropertyCursor cursor = new PropertyCursor();
		int position = cursor.open(buffer, start + 2, end, ALLOWED);
		String reasonString = cursor.reasonString();
		AllowedReasonCodes allowed = (type == PacketType.SUBACK) ? AllowedReasonCodes.SUBACK
				: AllowedReasonCodes.UNSUBACK;
		List<Integer> reasonCodes = new ArrayList<>();
		while (position < end) {
			reasonCodes.add(allowed.check(buffer[position++] & 0xFF));
		}
		return new SubscriptionAnswer(packetId,
				new SubscriptionAck(Collections.unmodifiableList(reasonCodes), reasonString));
	}

	/**
	 * Decodes a packet of MQTT 3.1.1, which has return codes in a SUBACK only.
	 */
	public static SubscriptionAnswer decodePlain(byte[] buffer, int start, int end) {
		List<Integer> returnCodes = new ArrayList<>();
		for (int position = start + 2; position < end; position++) {
			int code = buffer[position] & 0xFF;
			returnCodes.add((code <= 2 || ReasonCodes.isError(code)) ? code : ReasonCodes.UNSPECIFIED_ERROR);
		}
		return new SubscriptionAnswer(AnswerDecoder.salvagePacketId(buffer, start, end),
				new SubscriptionAck(Collections.unmodifiableList(returnCodes), null));
	}

	/**
	 * Uses what can be read of a packet that {@link #decode} has refused.
	 * @return the answer, without reason codes if it is not known where they begin
	 */
	public static SubscriptionAnswer salvage(byte[] buffer, int start, int end) {
		List<Integer> reasonCodes = new ArrayList<>();
		try {
			int position = new PropertyCursor().open(buffer, start + 2, end, ALLOWED);
			while (position < end) {
				reasonCodes.add(buffer[position++] & 0xFF);
			}
		}
		catch (MalformedPacketException ex) {
			// Nothing is granted then.
		}
		return new SubscriptionAnswer(AnswerDecoder.salvagePacketId(buffer, start, end),
				new SubscriptionAck(Collections.unmodifiableList(reasonCodes), null));
	}

}
