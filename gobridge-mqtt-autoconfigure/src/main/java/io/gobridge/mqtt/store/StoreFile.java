package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.runtime.Closeables;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file: an append-only log of batches, and its index in memory. No longer usable
 * after {@link #commit()} has failed; the file then has all earlier batches and must be
 * reopened. Only for the thread of the store.
 */
final class StoreFile {

	static final String NAME = "gobridge.store";

	private static final String NEW_NAME = "gobridge.store.new";

	private static final Logger logger = LoggerFactory.getLogger(StoreFile.class);

	private static final int COPY_STEP = 1 << 20;

	private final StoreFailures failures;

	private final FileChannel channel;

	private final StoreIndex index;

	private final long salt;

	private final List<Pending> pending = new ArrayList<>();

	private long length;

	/** How much is certainly on the disk. */
	private long committed;

	private long sequence;

	private boolean markedOpen;

	/** The file that a compaction is writing. */
	private @Nullable StoreFile copy;

	private @Nullable CompactionRoom room;

	private final Deque<Key> uncopied = new ArrayDeque<>();

	private StoreFile(StoreFailures failures, FileChannel channel) throws IOException {
		StorePreamble.Identity identity = StorePreamble.read(channel, StorePreamble.STORE, NAME, failures);
		this.failures = failures;
		this.channel = channel;
		this.salt = identity.salt();
		this.index = new StoreIndex(this::read);
		StoreScan scan = new StoreScan(channel, identity, this.index);
		this.length = scan.run();
		if (this.length < 0) {
			throw failures.corrupt((channel.size() < identity.closedLength()) ? "it is shorter than when it was closed"
					: "a batch in the middle has a wrong checksum");
		}
		this.committed = this.length;
		this.sequence = scan.sequence();
		if (channel.size() > this.length) {
			logger.warn("{} bytes at the end of the store {} are ignored: the process ended before they were "
					+ "committed", channel.size() - this.length, failures.directory());
			channel.truncate(this.length);
			channel.force(true);
		}
	}

	/**
	 * Opens the file of a directory, or creates it.
	 */
	static StoreFile open(Path directory, StoreFailures failures) throws IOException {
		Path file = directory.resolve(NAME);
		Path leftover = directory.resolve(NEW_NAME);
		StoreIo.deleteQuietly(leftover);
		// Not the opposite of exists(), which is also false if the disk fails.
		if (Files.notExists(file)) {
			// Created under another name first, so that a file with this name is never
			// incomplete.
			try (FileChannel channel = create(leftover)) {
				channel.force(true);
			}
			StoreIo.rename(leftover, file);
		}
		return read(file, failures);
	}

	private static StoreFile read(Path file, StoreFailures failures) throws IOException {
		return read(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE), failures);
	}

	private static StoreFile read(FileChannel channel, StoreFailures failures) throws IOException {
		try {
			return new StoreFile(failures, channel);
		}
		catch (IOException | RuntimeException ex) {
			channel.close();
			throw ex;
		}
	}

	private static FileChannel create(Path file) throws IOException {
		return FrameFile.create(file, StorePreamble.STORE).channel();
	}

	StoreIndex index() {
		return this.index;
	}

	long length() {
		return this.length;
	}

	/**
	 * Applies changes to the index. They are durable after the next {@link #commit()}.
	 */
	void apply(List<StoreTransaction.Change> changes) {
		for (StoreTransaction.Change change : changes) {
			byte[] value = change.value();
			int checksum = (value != null) ? StoreBatch.checksum(value) : 0;
			StoreIndex.Slot slot = (value != null) ? StoreIndex.Slot.inMemory(value, checksum) : null;
			this.index.set(change.table(), change.key(), slot);
			add(change.table(), change.key(), value, slot, checksum);
			if (this.copy != null) {
				this.copy.add(change.table(), change.key(), value, null, checksum);
			}
		}
	}

	private void add(String table, String key, byte @Nullable [] value, StoreIndex.@Nullable Slot slot, int checksum) {
		this.pending.add(new Pending(new StoreBatch.Write(table, key, value, checksum), slot));
	}

	/**
	 * Writes the applied changes as one batch and forces it to the disk.
	 */
	void commit() throws IOException {
		if (this.pending.isEmpty()) {
			return;
		}
		if (!this.markedOpen) {
			// The rename that made this file may not be durable yet.
			StoreIo.forceDirectory(this.failures.directory());
			StorePreamble.markOpen(this.channel);
			this.markedOpen = true;
		}
		append();
		this.channel.force(false);
		this.committed = this.length;
	}

	private void append() throws IOException {
		ByteBuffer bytes = StoreBatch.encode(this.salt, this.sequence + 1,
				this.pending.stream().map(Pending::write).toList());
		long end = this.length + bytes.limit();
		StoreIo.write(this.channel, bytes, this.length);
		for (Pending written : this.pending) {
			StoreIndex.Slot slot = written.slot();
			if (slot != null && slot.length() > StoreIndex.INLINE) {
				slot.written(this.length + written.write().offsetInBatch());
			}
		}
		this.pending.clear();
		this.sequence++;
		this.length = end;
	}

	private byte[] read(long offset, int length, int checksum) {
		byte[] value = new byte[length];
		try {
			StoreIo.read(this.channel, ByteBuffer.wrap(value), offset);
		}
		catch (IOException ex) {
			throw this.failures.io("read", ex);
		}
		if (StoreBatch.checksum(value) != checksum) {
			throw this.failures.corrupt("a value has a wrong checksum");
		}
		return value;
	}

	/**
	 * Begins to copy the live data to a new file, in place of any unfinished copy. This
	 * file stays usable, and its changes go to the copy too.
	 * @return {@code false} if the volume has no room for the copy
	 */
	boolean beginCopy() throws IOException {
		dropCopy();
		this.room = CompactionRoom.borrow(this.failures.directory(), NEW_NAME, this.index.liveBytes());
		if (this.room == null) {
			return false;
		}
		Path target = this.failures.directory().resolve(NEW_NAME);
		StoreIo.deleteQuietly(target);
		this.copy = read(create(target), this.failures);
		this.index.tables()
			.forEach((name, table) -> table.keySet().forEach((key) -> this.uncopied.add(new Key(name, key))));
		return true;
	}

	boolean isCopying() {
		return this.copy != null;
	}

	/**
	 * Copies a part of the data.
	 * @param sync whether to sync that part, so that the last step is short too
	 * @return this file; or after the last step the copy, which has replaced it
	 */
	StoreFile continueCopy(boolean sync) throws IOException {
		StoreFile target = Objects.requireNonNull(this.copy);
		for (long copied = 0; copied < COPY_STEP && !this.uncopied.isEmpty(); copied += 64) {
			Key next = this.uncopied.removeFirst();
			StoreIndex.Slot slot = this.index.table(next.table()).get(next.key());
			if (slot != null) {
				target.add(next.table(), next.key(), this.index.read(slot), null, slot.checksum());
				copied += slot.length();
			}
		}
		if (!target.pending.isEmpty()) {
			target.append();
		}
		if (sync || this.uncopied.isEmpty()) {
			target.channel.force(true);
		}
		if (!this.uncopied.isEmpty()) {
			return this;
		}
		// Closed first, since some operating systems do not replace an open file.
		target.channel.close();
		this.channel.close();
		Path file = this.failures.directory().resolve(NAME);
		StoreIo.rename(file.resolveSibling(NEW_NAME), file);
		dropCopy();
		return read(file, this.failures);
	}

	void dropCopy() {
		if (this.copy != null) {
			Closeables.closeQuietly(this.copy.channel);
			this.copy = null;
		}
		if (this.room != null) {
			StoreIo.deleteQuietly(this.failures.directory().resolve(NEW_NAME));
			this.room.close();
			this.room = null;
		}
		this.uncopied.clear();
	}

	/**
	 * Closes the file and marks it as complete.
	 */
	void close() throws IOException {
		dropCopy();
		try (FileChannel closing = this.channel) {
			if (this.pending.isEmpty()) {
				StorePreamble.markClosed(closing, this.length);
				closing.force(true);
			}
		}
	}

	/**
	 * Closes the file after a failure and truncates what was not committed, if possible.
	 * If not, the next start treats it like the remains of a crash.
	 */
	void abandon() {
		dropCopy();
		try (FileChannel closing = this.channel) {
			closing.truncate(this.committed);
		}
		catch (IOException ex) {
			logger.debug("The store {} could not be closed properly", this.failures.directory(), ex);
		}
	}

	private record Key(String table, String key) {
	}

	/**
	 * A change that is in the index but not yet in the file.
	 */
	private record Pending(StoreBatch.Write write, StoreIndex.@Nullable Slot slot) {
	}

}
