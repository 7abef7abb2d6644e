package io.gobridge.mqtt.transport.codec;

/**
 * The control packet types, the upper four bits of the first byte (MQTT 5, section
 * 2.1.2). Numbers, not an enum: the reader switches on them for every packet.
 */
public final class PacketType {

	static final int CONNECT = 1;

	public static final int CONNACK = 2;

	public static final int PUBLISH = 3;

	public static final int PUBACK = 4;

	public static final int PUBREC = 5;

	public static final int PUBREL = 6;

	public static final int PUBCOMP = 7;

	static final int SUBSCRIBE = 8;

	public static final int SUBACK = 9;

	static final int UNSUBSCRIBE = 10;

	public static final int UNSUBACK = 11;

	static final int PINGREQ = 12;

	public static final int PINGRESP = 13;

	public static final int DISCONNECT = 14;

	public static final int AUTH = 15;

	private PacketType() {
	}

	/**
	 * Returns the type that the first byte of a packet names.
	 * @param header the first byte, 0 to 255
	 * @return the type, 0 to 15
	 */
	public static int of(int header) {
		return header >> 4;
	}

}
