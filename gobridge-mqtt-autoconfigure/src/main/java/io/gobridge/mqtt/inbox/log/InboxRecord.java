package io.gobridge.mqtt.inbox.log;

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
 * Describes one message in a segment. A frame of the segment has a list of these records,
 * followed by the encoded messages, which the code calls values. The list begins with the
 * keys of the owners, so that a segment can be read without any other file. A reader
 * skips the values of other owners without decoding or checking them.
 *
 * @param <O> the type of its owners
 * @param sequence its place in the order of arrival
 * @param receivedAt in milliseconds of the epoch
 * @param owners the queues for which the message is kept
 * @param at where its value begins in the file; unknown before it is written
 * @param length the length of its value
 * @param checksum the checksum of its value
 * @param recipients after a read, all that its frame names; for a write, the notes to
 * store besides the owners
 */
public record InboxRecord<O extends RecordOwner>(long sequence, long receivedAt, List<O> owners, long at, int length,
		int checksum, List<Recipient> recipients) {

	/**
	 * The size in bytes of a record's entry in the list of its frame, if the record has
	 * one owner.
	 */
	public static final int LIST_BYTES = 32;

	public InboxRecord(long sequence, long receivedAt, List<O> owners, long at, int length, int checksum) {
		this(sequence, receivedAt, owners, at, length, checksum, List.of());
	}

	public int size() {
		return LIST_BYTES + this.length;
	}

	public InboxRecord<O> withOwners(List<O> owners) {
		return with(owners, this.recipients);
	}

	public InboxRecord<O> with(List<O> owners, List<Recipient> recipients) {
		return new InboxRecord<>(this.sequence, this.receivedAt, owners, this.at, this.length, this.checksum,
				recipients);
	}

	/** The owners that have not finished this record. */
	public List<O> unfinishedOwners() {
		List<O> unfinished = new ArrayList<>(this.owners.size());
		for (O owner : this.owners) {
			if (owner.isUnfinished(this.sequence)) {
				unfinished.add(owner);
			}
		}
		return unfinished;
	}

	static <O extends RecordOwner> byte[] encode(List<InboxRecord<O>> records) {
		Map<Object, Integer> indexes = new LinkedHashMap<>();
		for (InboxRecord<O> record : records) {
			for (O owner : record.owners) {
				indexes.putIfAbsent(owner, indexes.size());
			}
			for (Recipient note : record.recipients) {
				indexes.putIfAbsent(note, indexes.size());
			}
		}
		FieldWriter fields = new FieldWriter(128 + LIST_BYTES * records.size()).writeInt(indexes.size());
		for (Object named : indexes.keySet()) {
			Recipient recipient = (named instanceof RecordOwner owner) ? new Recipient(owner.number, owner.encodedKey())
					: (Recipient) named;
			fields.writeLong(recipient.number()).writeBytes(recipient.encodedKey());
		}
		for (InboxRecord<O> record : records) {
			fields.writeLong(record.sequence)
				.writeLong(record.receivedAt)
				.writeInt(record.length)
				.writeInt(record.checksum)
				.writeInt(record.owners.size() + record.recipients.size());
			for (O owner : record.owners) {
				fields.writeInt(Objects.requireNonNull(indexes.get(owner)));
			}
			for (Recipient note : record.recipients) {
				fields.writeInt(Objects.requireNonNull(indexes.get(note)));
			}
		}
		return fields.toByteArray();
	}

	static <O extends RecordOwner> List<InboxRecord<O>> decode(FrameFile.Frame frame, OwnerLookup<O> lookup) {
		FieldReader fields = new FieldReader(frame.list());
		List<List<O>> named = new ArrayList<>();
		List<List<Recipient>> all = new ArrayList<>();
		for (int count = fields.readInt(); count > 0; count--) {
			Recipient recipient = new Recipient(fields.readLong(), fields.readBytes());
			O owner = recipient.isNote() ? null : lookup.find(recipient.number(), recipient.encodedKey());
			all.add(List.of(recipient));
			named.add((owner != null) ? List.of(owner) : List.of());
		}
		List<InboxRecord<O>> records = new ArrayList<>();
		for (long at = frame.valuesAt(); fields.hasRemaining();) {
			long sequence = fields.readLong();
			long receivedAt = fields.readLong();
			int length = fields.readInt();
			int checksum = fields.readInt();
			int count = fields.readInt();
			int index = fields.readInt();
			List<O> owners = named.get(index);
			List<Recipient> recipients = all.get(index);
			if (count > 1) {
				owners = new ArrayList<>(owners);
				recipients = new ArrayList<>(recipients);
				while (--count > 0) {
					index = fields.readInt();
					owners.addAll(named.get(index));
					recipients.addAll(all.get(index));
				}
			}
			records.add(new InboxRecord<>(sequence, receivedAt, owners, at, length, checksum, recipients));
			at += length;
		}
		return records;
	}

	/** Finds the owner that a frame names. */
	public interface OwnerLookup<O extends RecordOwner> {

		/** Returns {@code null} for an owner that has finished all its records. */
		@Nullable O find(long number, byte[] encodedKey);

	}

}
