package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the checkpoint of an inbox: the progress of its queues and a summary of each
 * segment, so that a start need not read unchanged segments. Two files are overwritten
 * alternately. One of them is therefore always intact, and no new file has to be created
 * on a full disk.
 */
final class CheckpointStore {

	/** The suffix of a file that is not complete yet. */
	static final String TEMPORARY = ".new";

	private static final Logger logger = LoggerFactory.getLogger(CheckpointStore.class);

	private static final FrameFile.Format FORMAT = new FrameFile.Format(0x474F425245414453L, 2);

	private final StoreDirectory directory;

	/**
	 * The random salt in each file's checksums, or {@code null} if the file has to be
	 * created.
	 */
	private final @Nullable Long[] salts = new Long[2];

	/**
	 * Which of the two files have an earlier format. The next write gives such a file a
	 * new header, since the header has to name the format of the content.
	 */
	private final boolean[] outdated = new boolean[2];

	/**
	 * How many bytes of earlier checkpoints each file may have. A shorter checkpoint is
	 * followed by zeros, since the rest may have the topic filter of an erasure.
	 */
	private final int[] used = new int[2];

	private long generation;

	CheckpointStore(StoreDirectory directory) {
		this.directory = directory;
	}

	private Path file(int index) {
		return file(this.directory.path(), index);
	}

	private static Path file(Path directory, int index) {
		return directory.resolve("progress-" + index);
	}

	/** Whether a checkpoint was read or written. */
	boolean hasCheckpoint() {
		return this.generation > 0;
	}

	boolean hasBothFiles() {
		return this.salts[0] != null && this.salts[1] != null;
	}

	boolean hasFiles() {
		return mayExistIn(this.directory.path());
	}

	static boolean mayExistIn(Path directory) {
		return !Files.notExists(file(directory, 0)) || !Files.notExists(file(directory, 1));
	}

	/** Returns the newest intact checkpoint, or {@code null} if there is none. */
	byte @Nullable [] read() throws IOException {
		byte[] newest = null;
		IOException failure = null;
		for (int index = 0; index < 2; index++) {
			if (Files.notExists(file(index))) {
				continue;
			}
			FrameFile.Frame frame = null;
			try {
				frame = read(index);
			}
			catch (IOException ex) {
				if (this.directory.shared() != null) {
					// In a database, a read fails only when the replica has lost its
					// lease. The failure therefore does not mean that the file is
					// damaged.
					throw ex;
				}
				// Have the next write create this file again. The failure is thrown below
				// only if the other file has no intact checkpoint either.
				this.salts[index] = null;
				failure = ex;
			}
			if (frame == null) {
				logger.warn("{} is incomplete or damaged, so the inbox may repeat its last second of work",
						file(index));
			}
			else if (frame.sequence() > this.generation) {
				this.generation = frame.sequence();
				newest = frame.list();
			}
		}
		if (newest == null && failure != null) {
			throw failure;
		}
		return newest;
	}

	private FrameFile.@Nullable Frame read(int index) throws IOException {
		Long salt = this.directory.salt(file(index), FORMAT);
		this.salts[index] = salt;
		if (salt == null) {
			return null;
		}
		this.outdated[index] = !this.directory.hasVersion(file(index), FORMAT);
		try (FrameFile file = this.directory.open(file(index), salt)) {
			// Sync the file before relying on it. The previous process may have been
			// killed before it synced the file.
			file.force();
			FrameFile.Frame frame = file.read(FrameFile.START, file.size());
			this.used[index] = (frame != null) ? (int) (file.size() - frame.valuesAt()) + frame.list().length : 0;
			return frame;
		}
	}

	void write(byte[] checkpoint) throws IOException {
		int index = (int) ((this.generation + 1) % 2);
		Long salt = this.salts[index];
		// Use notExists, since !exists is also true when the volume cannot be read. An
		// existing file would then be created again, which needs free space.
		boolean create = salt == null || Files.notExists(file(index));
		Path temporary = this.directory.path().resolve("progress" + TEMPORARY);
		if (create) {
			this.salts[index] = null;
			Files.deleteIfExists(temporary);
		}
		try (FrameFile file = (salt == null || create) ? FrameFile.create(temporary, FORMAT) : reopen(index, salt)) {
			byte[] zeros = new byte[create ? 0 : Math.max(0, this.used[index] - checkpoint.length)];
			file.write(FrameFile.START, this.generation + 1, checkpoint, List.of(zeros));
			this.used[index] = checkpoint.length;
			file.force();
			salt = file.salt();
		}
		if (create) {
			this.directory.replace(temporary, file(index));
		}
		this.salts[index] = salt;
		this.outdated[index] = false;
		this.generation++;
	}

	private FrameFile reopen(int index, long salt) throws IOException {
		return this.outdated[index] ? FrameFile.overwrite(file(index), FORMAT) : this.directory.open(file(index), salt);
	}

}
