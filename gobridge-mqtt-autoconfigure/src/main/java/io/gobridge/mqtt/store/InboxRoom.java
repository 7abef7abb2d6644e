package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Internal. The room on a volume that an open inbox may still fill. Large dead letters
 * leave it free, since the embedded store limits only the number of its records.
 */
public final class InboxRoom implements AutoCloseable {

	/**
	 * The store may always use this fraction of what is free or its own. Many volumes are
	 * smaller than their inboxes may grow, and must still keep some large dead letters.
	 */
	private static final int LEAST_SHARE = 8;

	private static final Set<InboxRoom> open = ConcurrentHashMap.newKeySet();

	private final FileStore volume;

	private volatile long bytes;

	/** Claims room until it is closed. */
	public InboxRoom(FileStore volume, long bytes) {
		this.volume = volume;
		this.bytes = bytes;
		open.add(this);
	}

	/**
	 * Whether a store may grow by a large record.
	 * @param stored the size of the store's records so far
	 */
	public static boolean allows(Path directory, long stored, long bytes) {
		try {
			FileStore volume = Files.getFileStore(directory);
			// A double, since volumes and inboxes may be unlimited.
			double claimed = open.stream()
				.filter((room) -> room.volume.equals(volume))
				.mapToDouble((room) -> room.bytes)
				.sum();
			long free = CompactionRoom.usableSpace(volume);
			return claimed == 0 || free - bytes >= claimed + CompactionRoom.LARGEST_RESERVE
					|| stored + bytes <= stored / LEAST_SHARE + free / LEAST_SHARE;
		}
		catch (IOException ex) {
			// The write reports a volume that fails.
			return true;
		}
	}

	/** Sets how many more bytes the inbox may store. */
	public void resize(long bytes) {
		this.bytes = Math.max(1, bytes);
	}

	@Override
	public void close() {
		open.remove(this);
	}

}
