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
 * alternately, so one is always intact, and a full disk needs no new file.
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
	 * Which files have an earlier format. They get a new header when they are written, so
	 * that an earlier release refuses the new content.
	 */
	private final boolean[] outdated = new boolean[2];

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

	/** Returns the newest checkpoint that is whole, or {@code null}. */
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
					// An inbox in a database fails only when the replica has lost its
					// lease, so the file is not damaged.
					throw ex;
				}
				// If the other checkpoint file is intact, the volume works, and this file
				// is simply created again.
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
			// Sync the file before relying on it, since a killed process may not have
			// done so.
			file.force();
			return file.read(FrameFile.START, file.size());
		}
	}

	void write(byte[] checkpoint) throws IOException {
		int index = (int) ((this.generation + 1) % 2);
		Long salt = this.salts[index];
		// Use notExists, since !exists is also true if the volume merely fails. The file
		// would then be created again, which needs free space.
		boolean create = salt == null || Files.notExists(file(index));
		Path temporary = this.directory.path().resolve("progress" + TEMPORARY);
		if (create) {
			this.salts[index] = null;
			Files.deleteIfExists(temporary);
		}
		try (FrameFile file = (salt == null || create) ? FrameFile.create(temporary, FORMAT) : reopen(index, salt)) {
			file.write(FrameFile.START, this.generation + 1, checkpoint, List.of());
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
