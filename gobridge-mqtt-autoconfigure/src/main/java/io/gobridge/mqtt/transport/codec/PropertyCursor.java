package io.gobridge.mqtt.transport.codec;

import java.util.Arrays;

import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the properties of a packet (MQTT 5, section 2.2.2) and checks each: known,
 * allowed in this packet, complete, with an allowed value, and not repeated. Decodes
 * nothing but numbers and allocates nothing. Used by one thread, and reused for the next
 * packet.
 */
public final class PropertyCursor {

	static final int PAYLOAD_FORMAT_INDICATOR = 1;

	static final int MESSAGE_EXPIRY_INTERVAL = 2;

	static final int CONTENT_TYPE = 3;

	static final int RESPONSE_TOPIC = 8;

	static final int CORRELATION_DATA = 9;

	static final int SUBSCRIPTION_IDENTIFIER = 11;

	static final int SESSION_EXPIRY_INTERVAL = 17;

	static final int ASSIGNED_CLIENT_IDENTIFIER = 18;

	static final int SERVER_KEEP_ALIVE = 19;

	static final int AUTHENTICATION_METHOD = 21;

	static final int AUTHENTICATION_DATA = 22;

	static final int RESPONSE_INFORMATION = 26;

	static final int SERVER_REFERENCE = 28;

	static final int REASON_STRING = 31;

	static final int RECEIVE_MAXIMUM = 33;

	public static final int TOPIC_ALIAS_MAXIMUM = 34;

	static final int TOPIC_ALIAS = 35;

	static final int MAXIMUM_QOS = 36;

	static final int RETAIN_AVAILABLE = 37;

	static final int USER_PROPERTY = 38;

	static final int MAXIMUM_PACKET_SIZE = 39;

	static final int WILDCARD_SUBSCRIPTION_AVAILABLE = 40;

	static final int SUBSCRIPTION_IDENTIFIER_AVAILABLE = 41;

	static final int SHARED_SUBSCRIPTION_AVAILABLE = 42;

	private static final long REPEATABLE = setOf(USER_PROPERTY, SUBSCRIPTION_IDENTIFIER);

	private static final long BYTE = setOf(PAYLOAD_FORMAT_INDICATOR, MAXIMUM_QOS, RETAIN_AVAILABLE,
			WILDCARD_SUBSCRIPTION_AVAILABLE, SUBSCRIPTION_IDENTIFIER_AVAILABLE, SHARED_SUBSCRIPTION_AVAILABLE);

	private static final long TWO_BYTES = setOf(SERVER_KEEP_ALIVE, RECEIVE_MAXIMUM, TOPIC_ALIAS_MAXIMUM, TOPIC_ALIAS);

	private static final long FOUR_BYTES = setOf(MESSAGE_EXPIRY_INTERVAL, SESSION_EXPIRY_INTERVAL, MAXIMUM_PACKET_SIZE);

	private static final long NUMBER = BYTE | TWO_BYTES | FOUR_BYTES | setOf(SUBSCRIPTION_IDENTIFIER);

	/** Maximum QoS is not one: some brokers state explicitly that they have QoS 2. */
	private static final long FLAG = BYTE & ~setOf(MAXIMUM_QOS);

	private static final long NOT_ZERO = setOf(RECEIVE_MAXIMUM, MAXIMUM_PACKET_SIZE, SUBSCRIPTION_IDENTIFIER);

	private static final byte[] NO_BUFFER = {};

	private byte[] buffer = NO_BUFFER;

	private int position;

	private int end;

	private long allowed;

	private long seen;

	private int identifier;

	private long number;

	private int nameStart;

	private int nameEnd;

	private int valueStart;

	private int valueEnd;

	/**
	 * Returns a set of property identifiers for {@link #open}.
	 * @param identifiers the identifiers
	 * @return the set
	 */
	static long setOf(int... identifiers) {
		long set = 0;
		for (int identifier : identifiers) {
			set |= 1L << identifier;
		}
		return set;
	}

	/**
	 * Goes before the first property.
	 * @param buffer the bytes
	 * @param start the index of the property length
	 * @param end the index after the packet
	 * @param allowed the properties that this packet may have
	 * @return the index after the properties
	 * @throws MalformedPacketException if the length is missing or past the end
	 */
	int open(byte[] buffer, int start, int end, long allowed) throws MalformedPacketException {
		this.buffer = buffer;
		this.position = start;
		this.end = end;
		int length = variableByteInteger();
		if (length > end - this.position) {
			throw MalformedPacketException
				.malformed("Property length of " + length + " bytes with " + (end - this.position) + " bytes left");
		}
		return restart(this.position, this.position + length, allowed);
	}

	/**
	 * Like {@link #open}, for a packet whose last bytes were discarded.
	 * @return the index after the properties, which may lie in the discarded part
	 */
	int openTruncated(byte[] buffer, int start, int end, int discarded, long allowed) throws MalformedPacketException {
		int behind = open(buffer, start, (end - start >= 4) ? end + discarded : end, allowed);
		this.end = Math.min(behind, end);
		return behind;
	}

	/**
	 * Like {@link #open}, for a packet that ends with its properties.
	 * @param buffer the bytes
	 * @param start the index of the property length
	 * @param end the index after the packet
	 * @param allowed the properties that this packet may have
	 * @throws MalformedPacketException if the length is not that of the rest of the
	 * packet
	 */
	void openLast(byte[] buffer, int start, int end, long allowed) throws MalformedPacketException {
		int behind = open(buffer, start, end, allowed);
		if (behind != end) {
			throw MalformedPacketException.malformed((end - behind) + " bytes after the properties");
		}
	}

	/**
	 * Like {@link #open}, for bytes that are nothing but properties.
	 * @param buffer the bytes
	 * @param allowed the properties that may be there
	 */
	void openAll(byte[] buffer, long allowed) {
		this.buffer = buffer;
		restart(0, buffer.length, allowed);
	}

	/** Lets go of the buffer, which may have grown for a large packet. */
	void close() {
		this.buffer = NO_BUFFER;
	}

	/**
	 * Goes before a property of the same packet again.
	 * @param start the index of its first byte
	 * @param end the index after the properties
	 * @param allowed the properties that may be there
	 * @return the index after the properties
	 */
	int restart(int start, int end, long allowed) {
		this.position = start;
		this.end = end;
		this.allowed = allowed;
		this.seen = 0;
		return end;
	}

	/**
	 * Goes to the next property.
	 * @return whether there is one
	 * @throws MalformedPacketException if it must not be there
	 */
	boolean next() throws MalformedPacketException {
		if (!advance()) {
			return false;
		}
		check();
		return true;
	}

	/**
	 * Goes to the next property, whatever its value is.
	 * @return whether there is one
	 * @throws MalformedPacketException if it does not belong here or is incomplete, so
	 * that there is no telling where the next one begins
	 */
	boolean advance() throws MalformedPacketException {
		if (this.position >= this.end) {
			return false;
		}
		// They are variable byte integers, but all known identifiers fit into one byte.
		int id = this.buffer[this.position++];
		if (id < 0 || id > SHARED_SUBSCRIPTION_AVAILABLE || (this.allowed & (1L << id)) == 0) {
			throw MalformedPacketException.malformed("Property " + (id & 0xFF) + " is not allowed in this packet");
		}
		long bit = 1L << id;
		this.identifier = id;
		if (id == USER_PROPERTY) {
			field();
			this.nameStart = this.valueStart;
			this.nameEnd = this.valueEnd;
			field();
		}
		else if ((bit & BYTE) != 0) {
			this.number = number(1);
		}
		else if ((bit & TWO_BYTES) != 0) {
			this.number = number(2);
		}
		else if ((bit & FOUR_BYTES) != 0) {
			this.number = number(4);
		}
		else if (id == SUBSCRIPTION_IDENTIFIER) {
			this.number = variableByteInteger();
		}
		else {
			field();
		}
		return true;
	}

	/**
	 * Checks the property that {@link #advance()} went to.
	 * @throws MalformedPacketException if it is there twice or has a wrong value
	 */
	void check() throws MalformedPacketException {
		int id = this.identifier;
		long bit = 1L << id;
		if ((this.seen & bit & ~REPEATABLE) != 0) {
			throw MalformedPacketException.protocolError("Property " + id + " more than once");
		}
		this.seen |= bit;
		if (id == USER_PROPERTY) {
			Utf8.check(this.buffer, this.nameStart, this.nameEnd);
			Utf8.check(this.buffer, this.valueStart, this.valueEnd);
		}
		else if ((bit & NUMBER) != 0) {
			checkNumber(id, bit);
		}
		else if (id != CORRELATION_DATA && id != AUTHENTICATION_DATA) {
			Utf8.check(this.buffer, this.valueStart, this.valueEnd);
			if (id == RESPONSE_TOPIC && Utf8.hasWildcard(this.buffer, this.valueStart, this.valueEnd)) {
				throw MalformedPacketException.malformed("Response topic with a wildcard");
			}
		}
	}

	private void checkNumber(int id, long bit) throws MalformedPacketException {
		if (this.number > 1 && (bit & FLAG) != 0 || this.number == 0 && (bit & NOT_ZERO) != 0) {
			throw new MalformedPacketException(
					(id == PAYLOAD_FORMAT_INDICATOR) ? ReasonCodes.PAYLOAD_FORMAT_INVALID : ReasonCodes.PROTOCOL_ERROR,
					"Property " + id + " with the value " + this.number);
		}
	}

	/**
	 * Returns where the next property begins.
	 * @return the index of its first byte
	 */
	int position() {
		return this.position;
	}

	/**
	 * Returns which property this is.
	 * @return the property identifier
	 */
	int identifier() {
		return this.identifier;
	}

	/**
	 * Returns the value of a property that is a number.
	 * @return the value
	 */
	long number() {
		return this.number;
	}

	/**
	 * Decodes the value of a property that is a string, the second one of a user
	 * property.
	 * @return the value
	 * @throws MalformedPacketException never, as the string was checked
	 */
	String text() throws MalformedPacketException {
		return Utf8.decode(this.buffer, this.valueStart, this.valueEnd);
	}

	/**
	 * Goes through the rest of the properties for the only one that most answers need.
	 * @return the Reason String, or {@code null} if there is none
	 * @throws MalformedPacketException if one of them must not be there
	 */
	@Nullable String reasonString() throws MalformedPacketException {
		String reasonString = null;
		while (next()) {
			if (identifier() == REASON_STRING) {
				reasonString = text();
			}
		}
		return reasonString;
	}

	/**
	 * Decodes the name of a user property.
	 * @return the name
	 * @throws MalformedPacketException never, as the string was checked
	 */
	String name() throws MalformedPacketException {
		return Utf8.decode(this.buffer, this.nameStart, this.nameEnd);
	}

	/**
	 * Returns the value of a property that is binary data.
	 * @return a copy
	 */
	byte[] binary() {
		return Arrays.copyOfRange(this.buffer, this.valueStart, this.valueEnd);
	}

	private void field() throws MalformedPacketException {
		int length = (int) number(2);
		if (length > this.end - this.position) {
			throw MalformedPacketException.malformed("Property " + this.identifier + " of " + length + " bytes with "
					+ (this.end - this.position) + " bytes left");
		}
		this.valueStart = this.position;
		this.valueEnd = this.position + length;
		this.position = this.valueEnd;
	}

	private long number(int bytes) throws MalformedPacketException {
		if (bytes > this.end - this.position) {
			throw truncated();
		}
		long value = 0;
		for (int i = 0; i < bytes; i++) {
			value = (value << 8) | (this.buffer[this.position++] & 0xFF);
		}
		return value;
	}

	private int variableByteInteger() throws MalformedPacketException {
		int value = 0;
		for (int shift = 0; shift < 28; shift += 7) {
			if (this.position >= this.end) {
				throw truncated();
			}
			int digit = this.buffer[this.position++];
			value |= (digit & 0x7F) << shift;
			if (digit >= 0) {
				if (digit == 0 && shift > 0) {
					throw MalformedPacketException.malformed("Number in more bytes than needed");
				}
				return value;
			}
		}
		throw MalformedPacketException.malformed("Number of more than four bytes");
	}

	private static MalformedPacketException truncated() {
		return MalformedPacketException.malformed("Packet ends within its properties");
	}

}
