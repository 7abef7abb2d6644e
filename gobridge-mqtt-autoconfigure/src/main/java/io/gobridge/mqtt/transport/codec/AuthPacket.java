package io.gobridge.mqtt.transport.codec;

import org.jspecify.annotations.Nullable;

/**
 * An AUTH packet (MQTT 5, section 3.15).
 *
 * @param reasonCode one of the three that exist
 * @param method the Authentication Method, or {@code null} if the packet has none
 * @param data the Authentication Data, empty for none
 */
public record AuthPacket(int reasonCode, @Nullable String method, byte[] data) {

	static final int SUCCESS = 0x00;

	public static final int CONTINUE = 0x18;

	public static final int AUTHENTICATE_AGAIN = 0x19;

	private static final long ALLOWED = PropertyCursor.setOf(PropertyCursor.AUTHENTICATION_METHOD,
			PropertyCursor.AUTHENTICATION_DATA, PropertyCursor.REASON_STRING, PropertyCursor.USER_PROPERTY);

	/**
	 * Decodes a packet.
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @throws MalformedPacketException if the packet must not come
	 */
	public static AuthPacket decode(byte[] buffer, int start, int end) throws MalformedPacketException {
		if (start == end) {
			return new AuthPacket(SUCCESS, null, new byte[0]);
		}
		int reasonCode = buffer[start] & 0xFF;
		if (reasonCode != SUCCESS && reasonCode != CONTINUE) {
			throw MalformedPacketException.protocolError("AUTH with the reason code " + reasonCode);
		}
		String method = null;
		byte[] data = new byte[0];
		if (start + 1 < end) {
			PropertyCursor cursor = new PropertyCursor();
			cursor.openLast(buffer, start + 1, end, ALLOWED);
			while (cursor.next()) {
				if (cursor.identifier() == PropertyCursor.AUTHENTICATION_METHOD) {
					method = cursor.text();
				}
				else if (cursor.identifier() == PropertyCursor.AUTHENTICATION_DATA) {
					data = cursor.binary();
				}
			}
		}
		return new AuthPacket(reasonCode, method, data);
	}

	/**
	 * Encodes a packet of ours.
	 * @return the whole packet
	 */
	public static byte[] encode(int reasonCode, String method, byte @Nullable [] data) {
		if (data != null && data.length > 65_535) {
			throw new IllegalArgumentException("The authentication data has more than 65535 bytes");
		}
		int properties = 3 + Utf8.length("authentication method", method) + ((data != null) ? 3 + data.length : 0);
		OutboundBuffer body = new OutboundBuffer(5 + properties);
		body.put(reasonCode);
		body.putNumber(properties);
		body.put(PropertyCursor.AUTHENTICATION_METHOD);
		body.putText(method);
		if (data != null) {
			body.put(PropertyCursor.AUTHENTICATION_DATA);
			body.putTwo(data.length);
			body.putBytes(data);
		}
		OutboundBuffer packet = new OutboundBuffer(5 + body.size());
		packet.put(PacketType.AUTH << 4);
		packet.putNumber(body.size());
		packet.putBytes(body.toByteArray());
		return packet.toByteArray();
	}

}
