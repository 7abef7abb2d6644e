package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A DISCONNECT packet from the broker (MQTT 5, section 3.14).
 *
 * @param reasonCode the reason code, 0 if the packet had none
 * @param reasonString the reason string, or {@code null}
 * @param serverReference the server to use instead, or {@code null}
 */
public record ServerDisconnect(int reasonCode, @Nullable String reasonString, @Nullable String serverReference) {

	private static final Logger logger = LoggerFactory.getLogger(ServerDisconnect.class);

	private static final long ALLOWED = PropertyCursor.setOf(PropertyCursor.REASON_STRING, PropertyCursor.USER_PROPERTY,
			PropertyCursor.SERVER_REFERENCE);

	/**
	 * Decodes a packet. An error after the reason code does not hide why the broker ends
	 * the connection, which is over either way.
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @return the packet
	 * @throws MalformedPacketException if its reason code must not come
	 */
	public static ServerDisconnect decode(byte[] buffer, int start, int end) throws MalformedPacketException {
		if (start == end) {
			return new ServerDisconnect(ReasonCodes.SUCCESS, null, null);
		}
		int reasonCode = AllowedReasonCodes.SERVER_DISCONNECT.check(buffer[start] & 0xFF);
		String reasonString = null;
		String serverReference = null;
		if (end - start > 1) {
			PropertyCursor cursor = new PropertyCursor();
			try {
				cursor.openLast(buffer, start + 1, end, ALLOWED);
				while (cursor.next()) {
					if (cursor.identifier() == PropertyCursor.REASON_STRING) {
						reasonString = cursor.text();
					}
					else if (cursor.identifier() == PropertyCursor.SERVER_REFERENCE) {
						serverReference = cursor.text();
					}
				}
			}
			catch (MalformedPacketException ex) {
				logger.warn("The broker broke the protocol in its DISCONNECT with {}: {}",
						ReasonCodes.describe(reasonCode), ex.getMessage());
			}
		}
		return new ServerDisconnect(reasonCode, reasonString, serverReference);
	}

}
