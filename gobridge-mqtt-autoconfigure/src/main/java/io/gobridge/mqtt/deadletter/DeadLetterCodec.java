package io.gobridge.mqtt.deadletter;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a dead letter, in three parts: metadata, properties and payload. The
 * first two begin with a version. The causes follow the properties, where earlier
 * versions do not read and no listing does. The number of a replay follows the causes in
 * the same way. Internal.
 */
public final class DeadLetterCodec {

	private static final int VERSION = 1;

	/** The version of outbound metadata: version 1 plus the direction. */
	private static final int OUTBOUND = 2;

	/** The version of a failed redrive, which may follow the metadata. */
	private static final int REDRIVE = 1;

	/** The version of the causes, which may follow the properties. */
	private static final int CAUSES = 1;

	/** The version of a replay's number, which may follow the causes. */
	private static final int REPLAY = 1;

	private DeadLetterCodec() {
	}

	/** A whole record in one value. */
	public static byte[] encode(DeadLetter deadLetter) {
		return join(deadLetter.delivery().payload(), metadata(deadLetter.metadata()), properties(deadLetter));
	}

	/** The reverse of {@link #encode}. */
	public static DeadLetter decode(String id, byte[] encoded) {
		FieldReader input = new FieldReader(encoded);
		return deadLetter(metadata(id, input.readBytes()), input.readBytes(), input.readRest());
	}

	/** Properties and payload in one value, since they are read together. */
	static byte[] message(DeadLetter deadLetter) {
		return join(deadLetter.delivery().payload(), properties(deadLetter));
	}

	static DeadLetter deadLetter(DeadLetterMetadata metadata, byte[] message) {
		FieldReader input = new FieldReader(message);
		return deadLetter(metadata, input.readBytes(), input.readRest());
	}

	/** Copies the payload once, behind the other parts. */
	private static byte[] join(byte[] payload, byte[]... parts) {
		FieldWriter output = new FieldWriter(
				payload.length + Arrays.stream(parts).mapToInt((part) -> Integer.BYTES + part.length).sum());
		Arrays.stream(parts).forEach(output::writeBytes);
		return output.writeRest(payload).toByteArray();
	}

	static byte[] metadata(DeadLetterMetadata metadata) {
		// Earlier versions can still read what is not new to them.
		return new FieldWriter(256).writeByte((metadata.direction() == DeadLetterDirection.OUT) ? OUTBOUND : VERSION)
			.writeText(metadata.session())
			.writeText(metadata.route())
			.writeText(metadata.topic())
			.writeText(metadata.removedFilter())
			.writeByte(metadata.qos())
			.writeBoolean(metadata.retained())
			.writeInt(metadata.payloadSize())
			.writeText(metadata.code().name())
			.writeText(metadata.exceptionClass())
			.writeText(metadata.exceptionMessage())
			.writeInt(metadata.attempts())
			.writeLong(metadata.receivedAt().toEpochMilli())
			.writeLong(metadata.failedAt().toEpochMilli())
			.toByteArray();
	}

	static DeadLetterMetadata metadata(String id, byte[] bytes) {
		return metadata(id, bytes, open(bytes, OUTBOUND));
	}

	/**
	 * Replaces the failed redrive behind stored metadata. The metadata keeps its bytes
	 * and its version, since earlier versions do not read past its end.
	 */
	static byte[] withRedrive(String id, byte[] metadata, FailedRedrive redrive) {
		return new FieldWriter(metadata.length + 256)
			.writeRest(Arrays.copyOf(metadata, metadata.length - trailer(id, metadata).length))
			.writeByte(REDRIVE)
			.writeLong(redrive.at().toEpochMilli())
			.writeText(redrive.message())
			.writeText(redrive.exceptionClass())
			.writeText(redrive.exceptionMessage())
			.writeBoolean(redrive.valueFree())
			.toByteArray();
	}

	/** The failed redrive behind stored metadata, unless its version is unknown. */
	static @Nullable FailedRedrive redrive(String id, byte[] metadata) {
		byte[] trailer = trailer(id, metadata);
		if (trailer.length == 0 || trailer[0] != REDRIVE) {
			return null;
		}
		FieldReader input = open(trailer, REDRIVE);
		return new FailedRedrive(Instant.ofEpochMilli(input.readLong()), input.readText(), input.readOptionalText(),
				input.readOptionalText(), input.readBoolean());
	}

	private static byte[] trailer(String id, byte[] metadata) {
		FieldReader input = open(metadata, OUTBOUND);
		metadata(id, metadata, input);
		return input.readRest();
	}

	private static DeadLetterMetadata metadata(String id, byte[] bytes, FieldReader input) {
		DeadLetterDirection direction = (bytes[0] == OUTBOUND) ? DeadLetterDirection.OUT : DeadLetterDirection.IN;
		return new DeadLetterMetadata(id, input.readText(), input.readOptionalText(), input.readText(),
				input.readOptionalText(), input.readByte(), input.readBoolean(), input.readInt(),
				DeadLetterCode.ofStored(input.readText()), input.readOptionalText(), input.readOptionalText(),
				input.readInt(), Instant.ofEpochMilli(input.readLong()), Instant.ofEpochMilli(input.readLong()),
				direction);
	}

	static byte[] properties(DeadLetter deadLetter) {
		MqttDelivery delivery = deadLetter.delivery();
		Duration expiry = delivery.messageExpiry();
		FieldWriter output = new FieldWriter(64).writeByte(VERSION)
			.writeBoolean(delivery.duplicate())
			.writeBoolean(delivery.payloadIsUtf8())
			.writeText(delivery.contentType())
			.writeText(delivery.responseTopic())
			.writeBytes(delivery.correlationData())
			.writeLong((expiry != null) ? expiry.toMillis() : -1)
			.writeInt(delivery.subscriptionIdentifiers().size());
		delivery.subscriptionIdentifiers().forEach(output::writeInt);
		output.writeUserProperties(delivery.userProperties()).writeRest(causes(deadLetter.causes()));
		long replay = Replayable.replayOf(delivery);
		if (replay != Replayable.NO_REPLAY) {
			if (deadLetter.causes().isEmpty()) {
				// Earlier versions take whatever follows the properties for the causes.
				output.writeByte(CAUSES).writeInt(0);
			}
			output.writeByte(REPLAY).writeLong(replay);
		}
		return output.toByteArray();
	}

	/** No bytes for no causes. */
	static byte[] causes(List<DeadLetterCause> causes) {
		if (causes.isEmpty()) {
			return new byte[0];
		}
		FieldWriter output = new FieldWriter(1024).writeByte(CAUSES).writeInt(causes.size());
		for (DeadLetterCause cause : causes) {
			output.writeText(cause.exceptionClass())
				.writeText(cause.message())
				.writeBoolean(cause.valueFree())
				.writeInt(cause.omittedFrames())
				.writeInt(cause.frames().size());
			cause.frames().forEach(output::writeText);
		}
		return output.toByteArray();
	}

	private static List<DeadLetterCause> causes(FieldReader input) {
		List<DeadLetterCause> causes = new ArrayList<>();
		for (int count = input.readInt(); count > 0; count--) {
			String exceptionClass = input.readText();
			String message = input.readOptionalText();
			boolean valueFree = input.readBoolean();
			int omittedFrames = input.readInt();
			List<String> frames = new ArrayList<>();
			for (int left = input.readInt(); left > 0; left--) {
				frames.add(input.readText());
			}
			causes.add(new DeadLetterCause(exceptionClass, message, frames, omittedFrames, valueFree));
		}
		return causes;
	}

	static DeadLetter deadLetter(DeadLetterMetadata metadata, byte[] properties, byte[] payload) {
		FieldReader input = open(properties, VERSION);
		boolean duplicate = input.readBoolean();
		boolean utf8 = input.readBoolean();
		String contentType = input.readOptionalText();
		String responseTopic = input.readOptionalText();
		byte[] correlationData = input.readOptionalBytes();
		long expiry = input.readLong();
		List<Integer> identifiers = new ArrayList<>();
		for (int count = input.readInt(); count > 0; count--) {
			identifiers.add(input.readInt());
		}
		UserProperties userProperties = input.readUserProperties();
		boolean caused = follows(input, CAUSES);
		List<DeadLetterCause> causes = caused ? causes(input) : List.of();
		long replay = (caused && follows(input, REPLAY)) ? input.readLong() : Replayable.NO_REPLAY;
		return new DeadLetter(metadata,
				new StoredDelivery(metadata.topic(), payload, metadata.qos(), metadata.retained(), duplicate,
						contentType, responseTopic, correlationData, (expiry >= 0) ? Duration.ofMillis(expiry) : null,
						utf8, userProperties, List.copyOf(identifiers), metadata.session(), metadata.receivedAt(),
						replay),
				causes);
	}

	/** Whether an optional part follows, and has a version that is known. */
	private static boolean follows(FieldReader input, int version) {
		return input.hasRemaining() && input.readByte() == version;
	}

	private static FieldReader open(byte[] bytes, int newest) {
		FieldReader input = new FieldReader(bytes);
		int version = input.readByte();
		if (version < VERSION || version > newest) {
			throw new IllegalStateException("Dead letter of the unknown version " + version);
		}
		return input;
	}

}
