package io.gobridge.mqtt.inbox.queue;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.FrameFile;

/**
 * A dead letter or stored retry that a route has handled, until a {@link RedriveMatch}
 * has found its kept record. It is known by its content, since stores of dead letters
 * outlast an inbox, and may be shared or the application's own.
 *
 * @param ids the id of the route, and then its former ids
 * @param receivedAt in milliseconds of the epoch
 * @param checksum that of its topic and payload
 */
record Redriven(List<String> ids, long receivedAt, int checksum) {

	static Redriven of(List<String> ids, MqttDelivery message) {
		return new Redriven(ids, message.receivedAt().toEpochMilli(), checksumOf(message));
	}

	/** This is a stored format. */
	static int checksumOf(MqttDelivery message) {
		return 31 * FrameFile.checksum(message.payload()) + message.topic().hashCode();
	}

	String route() {
		return this.ids.getFirst();
	}

	void write(FieldWriter checkpoint) {
		QueueKey.writeTexts(checkpoint, this.ids);
		checkpoint.writeLong(this.receivedAt).writeInt(this.checksum);
	}

	static Redriven read(FieldReader checkpoint) {
		return new Redriven(QueueKey.readTexts(checkpoint), checkpoint.readLong(), checkpoint.readInt());
	}

}
