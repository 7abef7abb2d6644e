package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;

import io.gobridge.mqtt.store.CompactionRoom;
import io.gobridge.mqtt.store.InboxRoom;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how far the log of an inbox may grow: up to its maximum size, as long as a
 * reserve stays free on the volume. While the routes handle a backlog, the inbox needs
 * that reserve for compaction, checkpoints and dead letters. Other programs can fill the
 * volume too, so a {@link ReserveFile} occupies a part of the reserve while there is a
 * backlog.
 * <p>
 * The volume is measured with each checkpoint, so that an append needs no extra system
 * call. Only for the thread of the inbox.
 */
public final class InboxSpace {

	private static final Logger logger = LoggerFactory.getLogger(InboxSpace.class);

	private static final long MEGABYTE = 1 << 20;

	private static final long LARGEST_SEGMENT = 8 * MEGABYTE;

	private static final long SMALLEST_SEGMENT = 64 << 10;

	/** The part of the reserve for checkpoints, journals and the embedded store. */
	private static final long OTHER_FILES = CompactionRoom.LARGEST_RESERVE - 3 * LARGEST_SEGMENT;

	private static final long RESERVE_FILE_STEP = 16 << 10;

	/** Represents unlimited space, but is small enough that sums do not overflow. */
	private static final long UNLIMITED = 1L << 60;

	/** The part of the limit that a log with kept records may fill. */
	private static final double KEPT = 0.7;

	/**
	 * The part of the limit that a replay may fill. At 0.8, QoS 0 messages are dropped,
	 * and the inbox counts as filling.
	 */
	private static final double REPLAYED = 0.78;

	private final StoreDirectory directory;

	private final long maxSize;

	private final ReserveFile reserveFile;

	private @Nullable FileStore volume;

	private @Nullable InboxRoom room;

	private long segmentSize;

	private long reserve;

	/** The usable bytes of the volume at the last measurement. */
	private long usable = UNLIMITED;

	private long limit;

	/** The bytes appended since the last measurement. */
	private long appended;

	private boolean writeRefused;

	/**
	 * Whether a write has failed on a full volume, and the reserve file has not been
	 * restored since.
	 */
	private boolean exhausted;

	InboxSpace(StoreDirectory directory, long maxSize) {
		this.directory = directory;
		this.maxSize = Math.min(maxSize, UNLIMITED / 2);
		this.reserveFile = new ReserveFile(directory.path());
		divide(0);
	}

	/**
	 * Finds the file store on which the directory lies, so that its free space can be
	 * measured. A volume that does not report its size counts as unlimited.
	 */
	public void open(String session, String prefix) {
		this.reserveFile.open();
		try {
			FileStore store = Files.getFileStore(this.directory.path());
			long total = store.getTotalSpace();
			this.volume = (total > 0) ? store : null;
			this.room = (total > 0) ? new InboxRoom(store, this.maxSize) : null;
			if (total > 0 && total < this.maxSize) {
				logger.warn(
						"Session '{}': the volume of the inbox {} has {} MB, less than {}inbox.max-size ({} MB), so "
								+ "the inbox will be full earlier. Enlarge the volume, or lower that setting",
						session, this.directory.path(), total / MEGABYTE, prefix, this.maxSize / MEGABYTE);
			}
		}
		catch (IOException ex) {
			logger.debug("The volume of {} is unknown", this.directory.path(), ex);
		}
	}

	/**
	 * Measures the usable space of the volume, and recomputes the limits from that space
	 * and from the log's present size in bytes.
	 */
	public void measure(long bytes) {
		this.writeRefused = false;
		if (this.room != null) {
			this.room.resize(this.maxSize - bytes);
		}
		try {
			this.usable = (this.volume != null) ? Math.min(UNLIMITED, CompactionRoom.usableSpace(this.volume))
					: UNLIMITED;
			this.appended = 0;
		}
		catch (IOException ex) {
			// No report is needed here. If the volume fails, the writes fail too, and
			// their failures are reported.
			logger.debug("The usable space of {} is unknown", this.directory.path(), ex);
			return;
		}
		divide(bytes);
		if (this.usable < this.reserve / 4) {
			releaseReserveFile();
		}
	}

	void close() {
		if (this.room != null) {
			this.room.close();
		}
	}

	private void divide(long bytes) {
		long capacity = bytes + this.usable + this.reserveFile.size();
		long usualSegment = Math.min(LARGEST_SEGMENT, this.maxSize / 16);
		this.segmentSize = Math.min(usualSegment, Math.max(SMALLEST_SEGMENT, capacity / 16));
		// Reserve room for three segments: a repair writes a new segment and a copy of
		// the damaged segment, while a third segment waits to be deleted.
		this.reserve = Math.min(3 * usualSegment + OTHER_FILES, capacity / 4);
		this.limit = Math.min(this.maxSize, capacity - this.reserve);
	}

	long segmentSize() {
		return this.segmentSize;
	}

	/** The size in bytes at which the log accepts no more messages. */
	public long limit() {
		return this.limit;
	}

	/**
	 * The size up to which the log may keep finished records, by the last measurement.
	 * @param needed the bytes that the log would have without those records
	 */
	public long limitForKept(long bytes, long needed) {
		long own = (long) (KEPT * this.limit);
		return isTight() ? 0 : (this.room == null) ? own
				: Math.min(own, this.room.share(bytes, needed, this.usable - this.appended - this.reserve));
	}

	/** The maximum size that leaves room for this many bytes of kept records. */
	public static long sizeForKept(double bytes) {
		return (long) Math.min(UNLIMITED, bytes / KEPT);
	}

	/** The size of all backlogs up to which a replay is accepted. */
	public long limitForReplayed() {
		return this.exhausted ? 0 : (long) (REPLAYED * this.limit);
	}

	void appended(long bytes) {
		this.appended += bytes;
	}

	/** How many more bytes of messages the log can accept, given its present size. */
	public long roomForMessages(long bytes) {
		if (this.exhausted) {
			return 0;
		}
		return Math.min(this.maxSize - bytes, this.usable + this.reserveFile.size() - this.reserve - this.appended);
	}

	/**
	 * How many more bytes of QoS 0 messages the log can accept. The last fifth of the
	 * {@link #limit()} is kept for QoS 1 and 2.
	 */
	public long roomForQos0(long bytes) {
		return roomForMessages(bytes) - this.limit / 5;
	}

	/**
	 * How many more bytes of dead letters the log can accept. A failed message leaves the
	 * backlog only once its dead letter is stored, so dead letters must still fit into a
	 * full inbox. They may exceed the maximum size by an eighth, and may use all free
	 * space except the space that a compaction needs.
	 */
	public long roomForDeadLetters(long bytes) {
		long forCompaction = Math.min(this.segmentSize, this.usable / 2);
		return Math.min(this.maxSize + this.maxSize / 8 - bytes, this.usable - this.appended - forCompaction);
	}

	/** Whether the volume, and not the maximum size, decides when the log is full. */
	public boolean isLimitedByVolume() {
		return this.exhausted || this.limit < this.maxSize;
	}

	/**
	 * Whether the free space is smaller than the reserve, or a write has failed on a full
	 * volume.
	 */
	public boolean isTight() {
		return this.exhausted || this.usable < this.reserve;
	}

	public boolean isExhausted() {
		return this.exhausted;
	}

	/**
	 * Handles a failed write. If the volume was full, the log accepts no new messages for
	 * now, and the reserve file is deleted to make room.
	 */
	public void failed(IOException failure) {
		if (this.directory.explain("written", failure).getKind() == StoreException.Kind.FULL) {
			this.writeRefused = true;
			this.exhausted = true;
			releaseReserveFile();
		}
	}

	private void releaseReserveFile() {
		if (this.reserveFile.size() > 0) {
			deleteReserveFile();
		}
	}

	/** Gives the room of the reserve file back to the volume. */
	public void deleteReserveFile() {
		this.usable += this.reserveFile.size();
		this.reserveFile.delete();
		this.usable -= this.reserveFile.size();
	}

	/**
	 * Resizes the reserve file to suit the backlog. After a write has failed for lack of
	 * space, resizing also tests whether there is room again. Measuring the usable space
	 * cannot tell, since it ignores disk quotas.
	 * @return whether the log accepts messages again, after a write had failed for lack
	 * of space
	 */
	public boolean holdReserve(long backlogBytes) {
		// An inbox in a database has no reserve file, since deleting rows frees no space
		// there.
		long wanted = (this.directory.shared() != null) ? 0
				: Math.min(Math.min(backlogBytes / 8, this.reserve / 4), LARGEST_SEGMENT / 2);
		wanted -= wanted % RESERVE_FILE_STEP;
		long held = this.reserveFile.size();
		boolean grows = wanted > held;
		if (this.writeRefused || (grows && this.usable - this.appended - (wanted - held) < this.reserve / 2)) {
			return false;
		}
		try {
			if (wanted == 0) {
				releaseReserveFile();
			}
			else if (grows || held > 2 * wanted) {
				this.reserveFile.resize(wanted);
				this.usable -= wanted - held;
			}
		}
		catch (IOException ex) {
			logger.debug("The reserve of {} could not be written", this.directory.path(), ex);
			failed(ex);
			return false;
		}
		boolean recovered = this.exhausted;
		this.exhausted = false;
		return recovered;
	}

}
