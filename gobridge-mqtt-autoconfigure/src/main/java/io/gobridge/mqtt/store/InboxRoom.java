package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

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

	/** The size of the inbox without the handled messages that it keeps. */
	private volatile long needed;

	private volatile long kept;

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
			double claimed = sum(volume, (room) -> room.bytes + room.kept);
			long free = CompactionRoom.usableSpace(volume) + (long) sum(volume, (room) -> room.kept);
			return claimed == 0 || free - bytes >= claimed + CompactionRoom.LARGEST_RESERVE
					|| stored + bytes <= stored / LEAST_SHARE + free / LEAST_SHARE;
		}
		catch (IOException ex) {
			// The write reports a volume that fails.
			return true;
		}
	}

	/** Returns a double, since volumes and inboxes may be unlimited. */
	private static double sum(FileStore volume, ToDoubleFunction<InboxRoom> value) {
		return open.stream().filter((room) -> room.volume.equals(volume)).mapToDouble(value).sum();
	}

	/**
	 * The size up to which the inbox may keep handled messages. Together, the inboxes of
	 * a volume do so only while they fill less than half of its room, which leaves the
	 * rest to any backlog or other file. An inbox may use more than an equal share while
	 * others use less.
	 * @param size the size of the inbox
	 * @param needed its size without the kept messages
	 * @param free the room that is left on the volume
	 */
	public long share(long size, long needed, long free) {
		this.needed = needed;
		this.kept = size - needed;
		double allKept = sum(this.volume, (room) -> room.kept);
		double forKept = (free + allKept - sum(this.volume, (room) -> room.needed)) / 2;
		double keepers = Math.max(1, sum(this.volume, (room) -> Long.signum(room.kept)));
		return needed + (long) Math.max(forKept / keepers, forKept - allKept + this.kept);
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
