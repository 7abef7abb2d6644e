package io.gobridge.mqtt.transport.codec;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;

/**
 * Reads what can be read of a PUBLISH packet that no handler may get, so that it can be
 * kept as a dead letter and settled: cuts what is over a cap, and leaves out what breaks
 * a rule.
 */
@RunsOn(RunsOn.Kind.WIRE)
final class PublishSalvage {

	private static final long READABLE = PublishProperties.ALLOWED & ~PropertyCursor.setOf(PropertyCursor.TOPIC_ALIAS);

	private final String session;

	private final boolean extended;

	private final int maxPayloadSize;

	PublishSalvage(String session, ProtocolVersion protocol, int maxPayloadSize) {
		this.session = session;
		this.extended = protocol == ProtocolVersion.MQTT_5;
		this.maxPayloadSize = maxPayloadSize;
	}

	/**
	 * Reads a packet that is over a cap.
	 */
	PoisonMessage overCap(Poison kind, String problem, int header, byte[] buffer, int start, int end, long receivedAt) {
		return new Packet(header, buffer, start, end, receivedAt).message(kind, problem, ReasonCodes.SUCCESS, 0);
	}

	/**
	 * Reads the beginning of a packet that is too large to keep whole.
	 */
	PoisonMessage oversized(int header, byte[] buffer, int start, int end, int dropped, long receivedAt) {
		return new Packet(header, buffer, start, end, receivedAt).message(Poison.PAYLOAD,
				"the packet has " + (end - start + dropped) + " bytes", ReasonCodes.SUCCESS, dropped);
	}

	/**
	 * Reads a packet that breaks a rule.
	 */
	PoisonMessage malformed(MalformedPacketException cause, int header, byte[] buffer, int start, int end,
			long receivedAt) {
		Packet packet = new Packet(header, buffer, start, end, receivedAt);
		return packet.message(Poison.MALFORMED, String.valueOf(cause.getMessage()), reasonCode(cause, packet), 0);
	}

	private int reasonCode(MalformedPacketException cause, Packet packet) {
		if (!this.extended) {
			// The broker sees no code, and releases the message like any other.
			return ReasonCodes.SUCCESS;
		}
		if (!packet.hasValidTopic()) {
			return ReasonCodes.TOPIC_NAME_INVALID;
		}
		return (cause.reasonCode() == ReasonCodes.PAYLOAD_FORMAT_INVALID) ? ReasonCodes.PAYLOAD_FORMAT_INVALID
				: ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR;
	}

	private final class Packet {

		private final int header;

		private final byte[] buffer;

		private final int topicStart;

		private final int topicEnd;

		/** Whether the topic ends within the packet, so that something may follow it. */
		private final boolean framed;

		private final int end;

		private final long receivedAt;

		private final PropertyCursor cursor = new PropertyCursor();

		private final ByteArrayOutputStream properties = new ByteArrayOutputStream();

		private int[] identifiers = ReceivedPublish.NO_IDENTIFIERS;

		Packet(int header, byte[] buffer, int start, int end, long receivedAt) {
			// QoS 3 cannot be answered, like QoS 0.
			this.header = ((header & 0x6) == 0x6) ? header & ~0x6 : header;
			this.buffer = buffer;
			this.topicStart = Math.min(start + 2, end);
			int length = (end - start >= 2) ? PacketFrames.unsigned16(buffer, start) : Integer.MAX_VALUE;
			this.framed = length <= end - this.topicStart;
			this.topicEnd = this.framed ? this.topicStart + length : this.topicStart;
			this.end = end;
			this.receivedAt = receivedAt;
		}

		boolean hasValidTopic() {
			try {
				Utf8.check(this.buffer, this.topicStart, this.topicEnd);
				return this.topicEnd > this.topicStart
						&& !Utf8.hasWildcard(this.buffer, this.topicStart, this.topicEnd);
			}
			catch (MalformedPacketException ex) {
				return false;
			}
		}

		PoisonMessage message(Poison kind, String problem, int reasonCode, int dropped) {
			int position = this.topicEnd;
			int packetId = 0;
			if ((this.header & 0x6) != 0 && this.framed && this.end - position >= 2) {
				packetId = PacketFrames.unsigned16(this.buffer, position);
				position += 2;
			}
			int payloadStart = (this.framed && PublishSalvage.this.extended) ? properties(position, dropped) : position;
			int size = this.end - payloadStart;
			boolean withinProperties = size < 0;
			int limit = PublishSalvage.this.maxPayloadSize;
			int kept = (size > limit || dropped > 0) ? Math.min(size, PoisonMessage.keptOfOversized(limit)) : size;
			byte[] payload = withinProperties ? ReceivedPublish.NO_BYTES
					: Arrays.copyOfRange(this.buffer, payloadStart, payloadStart + kept);
			// A database may refuse U+0000.
			String topic = new String(this.buffer, this.topicStart, this.topicEnd - this.topicStart,
					StandardCharsets.UTF_8)
				.replace('\0', '\uFFFD');
			return new PoisonMessage(withinProperties ? Poison.METADATA : kind, problem, reasonCode,
					new ReceivedPublish(PublishSalvage.this.session, topic, payload, this.header, this.receivedAt,
							this.identifiers, this.properties.toByteArray()),
					size + dropped, packetId);
		}

		/**
		 * Keeps the properties that are valid and within the caps.
		 * @return where the payload begins
		 */
		private int properties(int start, int dropped) {
			int payloadStart;
			try {
				payloadStart = this.cursor.openTruncated(this.buffer, start, this.end, dropped, READABLE);
			}
			catch (MalformedPacketException ex) {
				return start;
			}
			int room = PacketFrames.MAXIMUM_METADATA - (this.topicEnd - this.topicStart);
			int userProperties = 0;
			int first = this.cursor.position();
			while (advance()) {
				int next = this.cursor.position();
				boolean user = this.cursor.identifier() == PropertyCursor.USER_PROPERTY;
				if (isRight() && (!user || ++userProperties <= PublishDecoder.MAXIMUM_USER_PROPERTIES)
						&& this.properties.size() + next - first <= room) {
					this.properties.write(this.buffer, first, next - first);
					if (this.cursor.identifier() == PropertyCursor.SUBSCRIPTION_IDENTIFIER) {
						this.identifiers = Arrays.copyOf(this.identifiers, this.identifiers.length + 1);
						this.identifiers[this.identifiers.length - 1] = (int) this.cursor.number();
					}
				}
				first = next;
			}
			return payloadStart;
		}

		private boolean advance() {
			try {
				return this.cursor.advance();
			}
			catch (MalformedPacketException ex) {
				return false;
			}
		}

		private boolean isRight() {
			try {
				this.cursor.check();
				return true;
			}
			catch (MalformedPacketException ex) {
				return false;
			}
		}

	}

}
