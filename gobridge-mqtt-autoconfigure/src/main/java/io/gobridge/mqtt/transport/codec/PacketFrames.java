package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * Finds the packets in the bytes that came from the broker: reads the fixed header (MQTT
 * 5, section 2.1) and refuses what can be refused on that basis, before the caller makes
 * room for the body. What is refused a second time is framed anyway, as long as it is
 * known where the next packet begins. Keeps no bytes, so the same header may be read
 * again when more has come. Used by one thread.
 */
public final class PacketFrames {

	/** The result of {@link #read} if not even the fixed header is complete. */
	public static final int INCOMPLETE = 0;

	/** Topic and properties of a PUBLISH together, not counting the payload. */
	static final int MAXIMUM_METADATA = SessionSettings.MAX_METADATA;

	/** The largest packet that MQTT allows: five bytes of header, four of them length. */
	private static final int PROTOCOL_MAXIMUM = 268_435_455 + 5;

	private static final byte ALLOWED = 0;

	private static final byte RESERVED_TYPE = 1;

	private static final byte FOREIGN_TYPE = 2;

	private static final byte RESERVED_FLAGS = 3;

	private static final byte ENHANCED_AUTHENTICATION = 4;

	private static final byte[] VERDICTS = verdicts();

	private final ProtocolVersion protocol;

	private final int maximumPacketSize;

	private final Breaches breaches;

	/** Whether CONNECT told the broker the maximum, which only a customizer does. */
	private boolean announced = true;

	private boolean connected;

	/** Whether AUTH packets may come, even before the CONNACK. */
	private boolean authenticating;

	private int headerLength;

	/**
	 * Frames the packets of one connection.
	 * @param maximumPacketSize the most that is kept of a packet
	 */
	PacketFrames(ProtocolVersion protocol, int maximumPacketSize, Breaches breaches) {
		this.protocol = protocol;
		this.maximumPacketSize = maximumPacketSize;
		this.breaches = breaches;
	}

	/**
	 * Frames the packets after a CONNECT that may have announced a Maximum Packet Size.
	 */
	public static PacketFrames of(ConnectRequest request, @Nullable Long maximum, Breaches breaches) {
		PacketFrames frames = new PacketFrames(request.protocol(),
				(maximum != null) ? (int) Math.min(maximum, Integer.MAX_VALUE) : keptMaximum(request.maxPayloadSize()),
				breaches);
		frames.announced = maximum != null;
		frames.authenticating = request.authenticator() != null;
		return frames;
	}

	/**
	 * Returns how much of a packet is kept for a payload cap: it leaves room for topic
	 * and properties.
	 * @param maxPayloadSize the largest payload in bytes
	 * @return the size in bytes, within what MQTT allows
	 */
	public static int keptMaximum(int maxPayloadSize) {
		return (int) Math.min((long) maxPayloadSize + MAXIMUM_METADATA, PROTOCOL_MAXIMUM);
	}

	/**
	 * From now on, everything but a CONNACK is expected; before, only a CONNACK was.
	 */
	public void connected() {
		this.connected = true;
	}

	public boolean isExtended() {
		return this.protocol == ProtocolVersion.MQTT_5;
	}

	public boolean isAuthenticating() {
		return this.authenticating;
	}

	public boolean isConnected() {
		return this.connected;
	}

	/**
	 * Returns how much of a packet is kept. The rest is discarded while reading.
	 * @param size the size of the packet
	 * @return the number of bytes from its first one
	 */
	public int kept(int size) {
		return (size <= this.maximumPacketSize) ? size
				: Math.min(this.maximumPacketSize, keptMaximum(PoisonMessage.keptOfOversized(this.maximumPacketSize)));
	}

	/**
	 * Reads a fixed header.
	 * @param buffer the bytes
	 * @param start the index of the first byte of the packet
	 * @param end the index after the last byte that has come
	 * @return the size of the whole packet, which may be more than has come, or
	 * {@link #INCOMPLETE}
	 * @throws MalformedPacketException if this header must not come
	 */
	public int read(byte[] buffer, int start, int end) throws MalformedPacketException {
		if (start >= end) {
			return INCOMPLETE;
		}
		int header = buffer[start] & 0xFF;
		checkHeader(header);
		int position = start + 1;
		int length = 0;
		int shift = 0;
		int digit;
		do {
			if (shift == 28) {
				throw MalformedPacketException.malformed("Remaining Length of more than four bytes");
			}
			if (position >= end) {
				return INCOMPLETE;
			}
			digit = buffer[position++];
			length |= (digit & 0x7F) << shift;
			shift += 7;
		}
		while (digit < 0);
		if (digit == 0 && shift > 7) {
			refuse(MalformedPacketException.malformed("Remaining Length in more bytes than needed"));
		}
		int size = position - start + length;
		if (size > this.maximumPacketSize && isExtended()
				&& (this.announced || PacketType.of(header) != PacketType.PUBLISH)) {
			refuse(new MalformedPacketException(ReasonCodes.PACKET_TOO_LARGE, "Packet of " + size
					+ " bytes is above the Maximum Packet Size of " + this.maximumPacketSize + " bytes"));
		}
		if (length != 0 && PacketType.of(header) == PacketType.PINGRESP) {
			refuse(MalformedPacketException.malformed("PINGRESP with a body of " + length + " bytes"));
		}
		this.headerLength = position - start;
		return size;
	}

	/**
	 * Returns the size of the fixed header that was read last.
	 * @return 2 to 5
	 */
	public int headerLength() {
		return this.headerLength;
	}

	/** Reads a two byte integer (MQTT 5, section 1.5.2). */
	static int unsigned16(byte[] buffer, int index) {
		return ((buffer[index] & 0xFF) << 8) | (buffer[index + 1] & 0xFF);
	}

	private void checkHeader(int header) throws MalformedPacketException {
		byte verdict = VERDICTS[header];
		if (verdict == ENHANCED_AUTHENTICATION && this.authenticating) {
			return;
		}
		if (verdict != ALLOWED) {
			boolean unknown = verdict == ENHANCED_AUTHENTICATION && !isExtended();
			refuse(refusal(unknown ? RESERVED_TYPE : verdict, header));
		}
		boolean connAck = PacketType.of(header) == PacketType.CONNACK;
		if (connAck == this.connected) {
			refuse(MalformedPacketException.protocolError(
					connAck ? "Second CONNACK" : "Packet of type " + PacketType.of(header) + " before the CONNACK"));
		}
	}

	/**
	 * Without a connection, no breach is tolerated: there is no connection to save.
	 */
	private void refuse(MalformedPacketException cause) throws MalformedPacketException {
		if (!this.connected) {
			throw cause;
		}
		this.breaches.passOver(cause);
	}

	private static MalformedPacketException refusal(byte verdict, int header) {
		int type = PacketType.of(header);
		return switch (verdict) {
			case FOREIGN_TYPE ->
				MalformedPacketException.protocolError("Packet of type " + type + " must not be sent to a client");
			case RESERVED_FLAGS -> MalformedPacketException
				.malformed("Flags " + (header & 0xF) + " are not allowed in a packet of type " + type);
			case ENHANCED_AUTHENTICATION ->
				MalformedPacketException.protocolError("AUTH: the broker wants to continue with "
						+ "enhanced authentication (MQTT 5, section 4.12), for which there is no MqttAuthenticator; add one, or "
						+ "use a listener of the broker with user name and password or client certificates");
			default -> MalformedPacketException.malformed("Packet of the reserved type " + type);
		};
	}

	private static byte[] verdicts() {
		byte[] verdicts = new byte[256];
		for (int header = 0; header < verdicts.length; header++) {
			verdicts[header] = verdict(PacketType.of(header), header & 0xF);
		}
		return verdicts;
	}

	private static byte verdict(int type, int flags) {
		return switch (type) {
			case 0 -> RESERVED_TYPE;
			case PacketType.CONNECT, PacketType.SUBSCRIBE, PacketType.UNSUBSCRIBE, PacketType.PINGREQ -> FOREIGN_TYPE;
			// The decoder, which has the whole packet, checks its flags.
			case PacketType.PUBLISH -> ALLOWED;
			case PacketType.PUBREL -> (flags == 2) ? ALLOWED : RESERVED_FLAGS;
			case PacketType.AUTH -> (flags == 0) ? ENHANCED_AUTHENTICATION : RESERVED_FLAGS;
			default -> (flags == 0) ? ALLOWED : RESERVED_FLAGS;
		};
	}

}
