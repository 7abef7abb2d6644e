package io.gobridge.mqtt.inbox.log;

import java.nio.file.Path;
import java.util.Map;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/** The owners of a log's records, by number. Their progress is part of a checkpoint. */
public interface OwnerTable<O extends RecordOwner> extends InboxRecord.OwnerLookup<O> {

	/**
	 * Finds or recreates an owner that a frame names.
	 * @param checkpointEnd the first sequence number that the checkpoint did not know
	 */
	O recover(long number, byte[] encodedKey, long checkpointEnd);

	void write(FieldWriter checkpoint);

	/** Restores the owners that a checkpoint lists, and returns them by number. */
	Map<Long, O> read(FieldReader checkpoint);

	/** Writes what follows the segments in a checkpoint, if anything. */
	default void writeTrailer(FieldWriter checkpoint) {
	}

	/** Restores that, for the log in a directory. */
	default void readTrailer(FieldReader checkpoint, Path directory) {
	}

	/** No new owner gets one of the next numbers, which unreadable records may use. */
	default void skipNumbers(long count) {
	}

}
