package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;

/**
 * Reads a file from start to end when it is opened. Large values, which are outside the
 * list of their batch, are skipped and only checked when they are read, except those of
 * the last batch.
 * <p>
 * Every batch is on the disk before the next one starts. So only the last batch can be
 * incomplete after a crash; since its commit never returned, it is left out. Any other
 * damage is corruption and ends the scan: nothing is skipped or guessed.
 */
final class StoreScan {

	private final FrameFile file;

	private final long size;

	/** Everything up to here was complete when the file was closed. */
	private final long sound;

	private final StoreIndex index;

	private long sequence;

	StoreScan(FileChannel channel, StorePreamble.Identity identity, StoreIndex index) throws IOException {
		this.file = new FrameFile(channel, identity.salt());
		this.size = channel.size();

		this.sound = identity.closedLength();
		this.index = index;
	}

	/**
	 * Reads everything.
	 * @return where the last complete batch ends, or -1 if the file is corrupt
	 */
	long run() throws IOException {
		if (this.size < this.sound) {
			return -1;
		}
		long at = FrameFile.START;
		while (at < this.size) {
			FrameFile.Frame batch = this.file.read(at, this.size);
			if (batch == null || batch.sequence() != this.sequence + 1) {
				return incomplete(at);
			}
			List<StoreBatch.Read> changes = StoreBatch.decode(batch.list(), batch.valuesAt());
			if (batch.end() == this.size && !areValuesComplete(changes)) {
				return incomplete(at);
			}
			changes.forEach((change) -> this.index.set(change.table(), change.key(), change.slot()));
			this.sequence = batch.sequence();
			at = batch.end();
		}
		return at;
	}

	/**
	 * The number of the last complete batch.
	 */
	long sequence() {
		return this.sequence;
	}

	/** A later batch behind a damaged one proves that it was once complete. */
	private long incomplete(long at) throws IOException {
		return (at < this.sound || this.file.find(at, this.size, this.sequence + 1) >= 0
				|| this.file.find(at + 1, this.size, this.sequence) >= 0) ? -1 : at;
	}

	private boolean areValuesComplete(List<StoreBatch.Read> changes) throws IOException {
		for (StoreBatch.Read change : changes) {
			StoreIndex.Slot slot = change.slot();
			if (slot != null && !slot.isInMemory()
					&& this.file.value(slot.offset(), slot.length(), slot.checksum(), this.size) == null) {
				return false;
			}
		}
		return true;
	}

}
