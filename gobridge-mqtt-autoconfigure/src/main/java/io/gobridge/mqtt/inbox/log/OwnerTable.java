package io.gobridge.mqtt.inbox.log;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link RecordOwner owners} of a log's records, which are the inbox's queues,
 * by their numbers. It also stores their progress in each checkpoint.
 */
public interface OwnerTable<O extends RecordOwner> extends InboxRecord.OwnerLookup<O> {

	long KEEPS_NONE = Long.MAX_VALUE;

	/** Stands for any time before the log is opened next. */
	long UNKNOWN_ARRIVAL = Long.MAX_VALUE - 1;

	/**
	 * Finds or recreates the owner of a stored record, while the log is being opened.
	 * @param checkpointEnd the first sequence number that was still unused when the
	 * checkpoint was written
	 */
	O recover(long number, byte[] encodedKey, long checkpointEnd);

	/**
	 * The sequence number from which the log keeps finished records, or
	 * {@link #KEEPS_NONE}.
	 */
	default long keptFrom() {
		return KEEPS_NONE;
	}

	/**
	 * Returns the form in which a rewrite copies a record, or {@code null} to drop it.
	 * @param owners the owners that are to get the record
	 */
	default @Nullable InboxRecord<O> copyOf(InboxRecord<O> record, List<O> owners) {
		return owners.isEmpty() ? null : record.with(owners, List.of());
	}

	/** Called when the copies of a range of records have replaced those records. */
	default void copied(long first, long last) {
	}

	void write(FieldWriter checkpoint);

	/** Restores the owners that a checkpoint lists, and returns them by number. */
	Map<Long, O> read(FieldReader checkpoint);

	/** Writes optional data at the end of a checkpoint, after the list of segments. */
	default void writeTrailer(FieldWriter checkpoint) {
	}

	/** Reads the data that {@link #writeTrailer} has written. */
	default void readTrailer(FieldReader checkpoint, Path directory) {
	}

	/** Writes the last part of a checkpoint, while finished records are kept. */
	default void writeEnd(FieldWriter checkpoint) {
	}

	/** Reads the part that {@link #writeEnd} has written, which may be missing. */
	default void readEnd(FieldReader checkpoint) {
	}

	/**
	 * Called when kept records may be lost through damage.
	 * @param latestArrival in milliseconds of the epoch, or {@link #UNKNOWN_ARRIVAL}
	 */
	default void lost(long latestArrival) {
	}

	/**
	 * Leaves the given count of owner numbers unused, since unreadable records may
	 * already refer to those numbers.
	 */
	default void skipNumbers(long count) {
	}

}
