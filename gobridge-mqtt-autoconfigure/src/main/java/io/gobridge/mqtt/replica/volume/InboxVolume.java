package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.lease.FencedTable.Statements;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the files of an inbox as rows of a database, for one tenure of this replica. As
 * on a disk, a change is kept in memory until it is synced. The {@link WriteBack} stores
 * unsynced changes after a tenth of a second. When a {@link FileListing} is stored, the
 * bytes written to its files so far are stored before it, or in the same commit. Safe for
 * any thread.
 */
public final class InboxVolume {

	private static final Logger logger = LoggerFactory.getLogger(InboxVolume.class);

	/**
	 * The file that is created when the listing is lost. The inbox reports files that end
	 * in {@code .damaged} as damage.
	 */
	private static final String LOST_LISTING = "listing.damaged";

	final Lease lease;

	private final FrameTable table;

	/**
	 * Held while a statement runs. The lock is fair, since otherwise a flood of incoming
	 * messages would keep the handlers' progress from being stored.
	 */
	private final ReentrantLock storing = new ReentrantLock(true);

	/**
	 * Held from the first to the last statement of a deletion, and taken before
	 * {@link #storing}. A stop thus waits for the deletion in the background, which would
	 * end with the lease and leave its rows.
	 */
	private final ReentrantLock deleting = new ReentrantLock();

	/**
	 * Guards the listing and its files, and is held only briefly. A thread that needs
	 * both locks takes {@link #storing} first.
	 */
	private final Mutex lock = new Mutex();

	private final FileListing listing;

	final WriteBackLag lag;

	private final Path directory;

	/**
	 * The cache that serves reads while the inbox opens, or {@code null} after the first
	 * write. Read only under {@link #storing}.
	 */
	private volatile @Nullable OpeningReads opening;

	private volatile @Nullable WriteBack writeBack;

	/**
	 * Opens the volume without a {@link WriteBack}, so the caller has to call
	 * {@link #sync()} and {@link #deleteUnneeded()}.
	 */
	InboxVolume(Lease lease, FrameTable table) throws IOException {
		String location = "'" + LogText.escaped(lease.identity().name()) + "' in the database";
		this.lease = lease;
		this.table = table;
		FrameTable.Row stored = table.newestListing();
		// Read the listing again before calling it lost: the first leader may have stored
		// it between the two queries.
		boolean lost = stored == null && table.hadListing() && table.newestListing() == null;
		this.listing = new FileListing(stored, lease.number(), location);
		OpeningReads reads = new OpeningReads(table, this.listing.files().stream().map((file) -> file.number).toList(),
				SharedConnections.of(lease.dataSource()).sessions());
		this.listing.files().forEach((file) -> file.size = reads.size(file.number));
		this.opening = reads;
		if (lost) {
			logger.error("The inbox {} has lost the listing of its files, so its messages cannot be read. {}", location,
					Runbook.INBOX_DAMAGED);
			this.listing.create(LOST_LISTING);
		}
		if (!lease.isReadOnly()) {
			// Store a listing before any file. If the listing is missing later, the inbox
			// is then known to be damaged and not just new.
			if (stored == null) {
				FrameTable.Row first = this.listing.drain();
				table.insert(first.key(), 0, first.content());
			}
			table.recordInbox();
		}
		this.lag = new WriteBackLag(lease, () -> writeBack(WriteBack::now));
		this.directory = new VolumeFileSystem(this, location).directory();
	}

	/**
	 * Opens the inbox of a lease. The volume closes itself when the tenure is over.
	 * @throws IOException if the tenure is already over
	 * @throws StoreException if a later version wrote the inbox
	 */
	public static InboxVolume open(Lease lease) throws IOException {
		FrameTable table = new FrameTable(lease);
		lease.ended().thenRunAsync(table::abort, (task) -> Threads.start("gobridge-mqtt-lease", null, task));
		try {
			InboxVolume volume = new InboxVolume(lease, table);
			volume.writeBack = new WriteBack(volume);
			volume.writeBack(WriteBack::soon);
			return volume;
		}
		catch (IOException | RuntimeException ex) {
			table.close();
			throw ex;
		}
	}

	/** The volume's only directory, which holds all files of the inbox. */
	public Path directory() {
		return this.directory;
	}

	/** Stores all changes, and then notes in the lease that an import is complete. */
	public void recordImport(String names) throws IOException {
		sync();
		exclusively(() -> this.table.recordImport(names));
	}

	/** Reads or changes the listing, under its lock. */
	<T extends @Nullable Object> T list(Function<FileListing, T> operation) {
		T result = this.lock.get(() -> operation.apply(this.listing));
		writeBack(WriteBack::soon);
		return result;
	}

	long size(StoredFile file) {
		return this.lock.get(() -> file.size);
	}

	/**
	 * Reads a range that lies within a file. The result may cover more than the range.
	 */
	FrameTable.Row read(StoredFile file, long from, long to) throws IOException {
		this.storing.lock();
		try {
			sync(file);
			OpeningReads reads = this.opening;
			return (reads != null) ? reads.read(file.number, from, to) : this.table.read(file.number, from, to);
		}
		finally {
			this.storing.unlock();
		}
	}

	/**
	 * Writes bytes to a file's buffer in memory. This may first read from the database,
	 * unless the bytes are appended.
	 */
	void write(StoredFile file, long at, byte[] bytes) throws IOException {
		this.lease.checkTenure();
		long size = size(file);
		if (at == size) {
			this.opening = null;
			this.lock.run(() -> file.append(bytes));
			writeBack(WriteBack::soon);
			return;
		}
		byte[] content = head(file, Math.max(size, at + bytes.length));
		this.opening = null;
		System.arraycopy(bytes, 0, content, (int) at, bytes.length);
		this.lock.run(() -> this.listing.replace(file, content));
		writeBack(WriteBack::soon);
	}

	/** Appends the bytes of an output stream, which count towards the {@link #lag}. */
	void append(StoredFile file, byte[] bytes) throws IOException {
		write(file, size(file), bytes);
		this.lag.wrote();
		// Request a write-back again. The write-back that write() has requested may have
		// begun before the lag counted these bytes, and would then not report them as
		// stored.
		writeBack(WriteBack::soon);
	}

	void truncate(StoredFile file, long length) throws IOException {
		if (length < size(file)) {
			byte[] content = head(file, length);
			this.lock.run(() -> this.listing.replace(file, content));
			writeBack(WriteBack::soon);
		}
	}

	/** The first bytes of a file, and zeros beyond its end. */
	private byte[] head(StoredFile file, long length) throws IOException {
		byte[] known = this.lock.<byte @Nullable []>get(() -> file.content);
		if (known != null) {
			return Arrays.copyOf(known, Math.toIntExact(length));
		}
		long stored = Math.min(length, size(file));
		return Arrays.copyOf((stored > 0) ? read(file, 0, stored).content() : new byte[0], Math.toIntExact(length));
	}

	/**
	 * Stores the unsynced bytes of one file, usually with one statement. Syncs the whole
	 * volume if the file's content was replaced, or if that saves a waiting thread its
	 * own commit.
	 */
	void sync(StoredFile file) throws IOException {
		exclusively(() -> {
			if (this.lock.get(() -> file.renumbered)) {
				sync();
			}
			else if (this.lock.get(file::isUnstored)) {
				this.table.whenConnected(() -> store(file));
			}
		});
	}

	private void store(StoredFile file) throws IOException {
		if (this.storing.hasQueuedThreads()) {
			storeAll();
			return;
		}
		List<StoredFile.Tail> tails = new ArrayList<>(1);
		this.lock.run(() -> file.drainTo(tails));
		this.table.store(tails, null);
	}

	/** Stores the unsynced bytes of all files, and the listing if it has changed. */
	void sync() throws IOException {
		exclusively(() -> {
			long writes = this.lag.storing();
			if (this.lock.get(this.listing::isUnstored)) {
				this.table.whenConnected(this::storeAll);
			}
			else {
				this.lag.stored(writes);
			}
		});
	}

	private void storeAll() throws IOException {
		long writes = this.lag.storing();
		List<StoredFile.Tail> tails = new ArrayList<>();
		FrameTable.Row names = this.lock.<FrameTable.@Nullable Row>get(() -> {
			this.listing.files().forEach((file) -> file.drainTo(tails));
			return this.listing.drainChange();
		});
		this.table.store(tails, names);
		this.lag.stored(writes);
	}

	void deleteIfDue() throws IOException {
		if (this.lock.get(this.listing::isDeletionDue)) {
			deleteUnneeded();
		}
	}

	void deleteUnneeded() throws IOException {
		Map<Long, Long> ranges = new TreeMap<>();
		this.deleting.lock();
		try {
			// Wait for a running sync, so that no file is deleted while the stored
			// listing still names it.
			exclusively(() -> ranges.putAll(this.lock.get(this.listing::drainUnneeded)));
			for (Map.Entry<Long, Long> range : ranges.entrySet()) {
				exclusively(() -> this.table.delete(range.getKey(), range.getValue()));
			}
		}
		finally {
			this.deleting.unlock();
		}
	}

	private void exclusively(Statements statements) throws IOException {
		this.storing.lock();
		try {
			this.lease.checkTenure();
			statements.run();
		}
		catch (RuntimeException | Error ex) {
			// Bytes may have left the buffers without being stored, so this volume cannot
			// continue. The next leader starts from the stored rows.
			logger.error("The inbox in the database has failed, so this replica gives up its lease", ex);
			this.lease.release();
			throw new IOException("this replica has given up the lease", ex);
		}
		finally {
			this.storing.unlock();
		}
	}

	private void writeBack(Consumer<WriteBack> when) {
		WriteBack background = this.writeBack;
		if (background != null) {
			when.accept(background);
		}
	}

	void close() {
		this.storing.lock();
		try {
			this.table.close();
		}
		finally {
			this.storing.unlock();
		}
	}

}
