package io.gobridge.mqtt.inbox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.FrameFile;
import org.jspecify.annotations.Nullable;

/**
 * A message in a segment, as the list of its frame describes it. The list begins with the
 * addresses of its queues, so that a segment can be read without any other file. A reader
 * skips the messages of other routes without decoding or checking them.
 *
 * @param sequence its place in the order of arrival
 * @param receivedAt in milliseconds of the epoch
 * @param queues the queues that it is in
 * @param at where its value begins in the file; unknown before it is written
 * @param length the length of its value
 * @param checksum the checksum of its value
 */
record InboxRecord(long sequence, long receivedAt, List<InboxQueue> queues, long at, int length, int checksum) {

	/** The bytes in the list of a record with one queue. */
	static final int LISTED = 32;

	static InboxRecord of(long sequence, long receivedAt, List<InboxQueue> queues, byte[] value) {
		return new InboxRecord(sequence, receivedAt, queues, -1, value.length, FrameFile.checksum(value));
	}

	int size() {
		return LISTED + this.length;
	}

	InboxRecord in(List<InboxQueue> queues) {
		return new InboxRecord(this.sequence, this.receivedAt, queues, this.at, this.length, this.checksum);
	}

	/** The queues that have not finished it. */
	List<InboxQueue> unfinished() {
		List<InboxQueue> unfinished = new ArrayList<>(this.queues.size());
		for (InboxQueue queue : this.queues) {
			if (queue.isUnfinished(this.sequence)) {
				unfinished.add(queue);
			}
		}
		return unfinished;
	}

	static byte[] encode(List<InboxRecord> records) {
		Map<InboxQueue, Integer> indexes = new LinkedHashMap<>();
		for (InboxRecord record : records) {
			for (InboxQueue queue : record.queues) {
				indexes.putIfAbsent(queue, indexes.size());
			}
		}
		FieldWriter fields = new FieldWriter(128 + LISTED * records.size()).writeInt(indexes.size());
		indexes.keySet().forEach((queue) -> fields.writeLong(queue.number).writeBytes(queue.address.encode()));
		for (InboxRecord record : records) {
			fields.writeLong(record.sequence)
				.writeLong(record.receivedAt)
				.writeInt(record.length)
				.writeInt(record.checksum)
				.writeInt(record.queues.size());
			for (InboxQueue queue : record.queues) {
				fields.writeInt(Objects.requireNonNull(indexes.get(queue)));
			}
		}
		return fields.toByteArray();
	}

	static List<InboxRecord> decode(FrameFile.Frame frame, QueueLookup lookup) {
		FieldReader fields = new FieldReader(frame.list());
		List<List<InboxQueue>> named = new ArrayList<>();
		for (int count = fields.readInt(); count > 0; count--) {
			InboxQueue queue = lookup.find(fields.readLong(), fields.readBytes());
			named.add((queue != null) ? List.of(queue) : List.of());
		}
		List<InboxRecord> records = new ArrayList<>();
		for (long at = frame.valuesAt(); fields.hasRemaining();) {
			long sequence = fields.readLong();
			long receivedAt = fields.readLong();
			int length = fields.readInt();
			int checksum = fields.readInt();
			int count = fields.readInt();
			List<InboxQueue> queues = named.get(fields.readInt());
			if (count > 1) {
				queues = new ArrayList<>(queues);
				while (--count > 0) {
					queues.addAll(named.get(fields.readInt()));
				}
			}
			records.add(new InboxRecord(sequence, receivedAt, queues, at, length, checksum));
			at += length;
		}
		return records;
	}

	/** Finds the queue that a frame names. */
	interface QueueLookup {

		/** Returns {@code null} for a queue that has finished all its records. */
		@Nullable InboxQueue find(long number, byte[] address);

	}

}
