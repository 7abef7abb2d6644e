package io.gobridge.mqtt.outbox;

import java.io.UncheckedIOException;
import java.time.Instant;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;

/**
 * The stored form of a message: a version, the identifier and the properties, with the
 * payload last.
 */
final class OutboxCodec {

	static final int VERSION = 1;

	private OutboxCodec() {
	}

	static byte[] encode(OutboxRecord record) {
		OutboundPublish publish = record.publish();
		Long expiry = publish.messageExpiry();
		return new FieldWriter(128 + publish.topic().length() + publish.payload().length).writeByte(VERSION)
			.writeText(record.id())
			.writeLong(record.storedAt().toEpochMilli())
			.writeText(publish.topic())
			.writeByte(publish.qos())
			.writeBoolean(publish.retain())
			.writeBoolean(publish.payloadIsUtf8())
			.writeLong((expiry != null) ? expiry : -1)
			.writeText(publish.contentType())
			.writeText(publish.responseTopic())
			.writeBytes(publish.correlationData())
			.writeUserProperties(publish.userProperties())
			.writeBytes(publish.payload())
			.toByteArray();
	}

	/**
	 * Reads a message.
	 * @param bytes the stored form
	 * @param location where it is stored, for messages
	 * @throws StoreException if a later version wrote it, or it is damaged
	 */
	static OutboxRecord decode(byte[] bytes, String location) {
		try {
			FieldReader input = new FieldReader(bytes);
			int version = Byte.toUnsignedInt(input.readByte());
			if (version != VERSION) {
				throw unknownFormat(version, location);
			}
			return new OutboxRecord(input.readText(), Instant.ofEpochMilli(input.readLong()), readPublish(input));
		}
		catch (UncheckedIOException | IllegalArgumentException ex) {
			throw new StoreException(Kind.CORRUPT, location, "has a message in its outbox that cannot be read",
					"Nothing was changed. Restore it from a backup.", ex);
		}
	}

	private static OutboundPublish readPublish(FieldReader input) {
		String topic = input.readText();
		int qos = input.readByte();
		boolean retain = input.readBoolean();
		boolean utf8 = input.readBoolean();
		long expiry = input.readLong();
		String contentType = input.readOptionalText();
		String responseTopic = input.readOptionalText();
		byte[] correlationData = input.readOptionalBytes();
		UserProperties userProperties = input.readUserProperties();
		return new OutboundPublish(topic, input.readBytes(), qos, retain, utf8, (expiry >= 0) ? expiry : null,
				contentType, responseTopic, correlationData, userProperties);
	}

	static StoreException unknownFormat(int version, String location) {
		return new StoreException(Kind.UNKNOWN_FORMAT, location,
				"has an outbox of the format " + version + ", which this version does not know",
				"Nothing was changed, and nothing is sent from it. Run the version that wrote it or a later one until "
						+ "the outbox is empty.",
				null);
	}

}
