package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.session.ReasonCodes;

/**
 * The broker sent something that MQTT 5 or our CONNECT does not allow. Carries the reason
 * code of the DISCONNECT that is the answer (MQTT 5, section 4.13.1). The message has
 * sizes and numbers only, never a topic name, a property value or payload.
 */
public final class MalformedPacketException extends Exception {

	private final int reasonCode;

	MalformedPacketException(int reasonCode, String message) {
		super(message);
		this.reasonCode = reasonCode;
	}

	/** The packet cannot be parsed. */
	static MalformedPacketException malformed(String message) {
		return new MalformedPacketException(ReasonCodes.MALFORMED_PACKET, message);
	}

	/** The packet can be parsed, but must not be sent like this. */
	public static MalformedPacketException protocolError(String message) {
		return new MalformedPacketException(ReasonCodes.PROTOCOL_ERROR, message);
	}

	/**
	 * Returns the reason code for our DISCONNECT.
	 * @return 0x81, 0x82, 0x94 or 0x95
	 */
	public int reasonCode() {
		return this.reasonCode;
	}

}
