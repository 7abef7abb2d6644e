package io.gobridge.mqtt.transport.codec;

import java.util.BitSet;
import java.util.Locale;

/**
 * The reason codes that a packet type may carry (MQTT 5, section 2.4).
 */
final class AllowedReasonCodes {

	/** PUBACK and PUBREC. */
	static final AllowedReasonCodes PUBLISH_RECEIVED = of(0x00, 0x10, 0x80, 0x83, 0x87, 0x90, 0x91, 0x97, 0x99);

	/** PUBREL and PUBCOMP. */
	static final AllowedReasonCodes PUBLISH_RELEASED = of(0x00, 0x92);

	static final AllowedReasonCodes SUBACK = of(0x00, 0x01, 0x02, 0x80, 0x83, 0x87, 0x8F, 0x91, 0x97, 0x9E, 0xA1, 0xA2);

	static final AllowedReasonCodes UNSUBACK = of(0x00, 0x11, 0x80, 0x83, 0x87, 0x8F, 0x91);

	/** DISCONNECT, as far as a server may send it. */
	static final AllowedReasonCodes SERVER_DISCONNECT = of(0x00, 0x80, 0x81, 0x82, 0x83, 0x87, 0x89, 0x8B, 0x8D, 0x8E,
			0x8F, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99, 0x9A, 0x9B, 0x9C, 0x9D, 0x9E, 0x9F, 0xA0, 0xA1, 0xA2);

	private final BitSet codes = new BitSet(256);

	private AllowedReasonCodes() {
	}

	private static AllowedReasonCodes of(int... codes) {
		AllowedReasonCodes set = new AllowedReasonCodes();
		for (int code : codes) {
			set.codes.set(code);
		}
		return set;
	}

	/**
	 * Refuses a code that is not in this set.
	 * @param code the code
	 * @return the code
	 * @throws MalformedPacketException if the packet must not carry it
	 */
	int check(int code) throws MalformedPacketException {
		if (!this.codes.get(code)) {
			throw MalformedPacketException.malformed("Reason code 0x"
					+ Integer.toHexString(code).toUpperCase(Locale.ROOT) + " is not allowed in this packet");
		}
		return code;
	}

}
