package io.gobridge.mqtt.replica.volume;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * The directory of an {@link InboxVolume}: maps file names to the file numbers under
 * which the database has their rows. Guarded by the volume's lock.
 * <p>
 * The listing is stored whole as one row, which makes a rename atomic. Each version of
 * the listing is stored under a new negative file number, and the current version has the
 * lowest number. Files that the stored listing no longer names can be deleted.
 * <p>
 * The row has the listing's format, the count of files, and each file's name and number.
 * The upper half of a file's number is the number of the lease under which the file was
 * created.
 */
final class FileListing {

	private static final int FORMAT = 1;

	/**
	 * The most ranges of file numbers that one DELETE covers if the files may be large.
	 * The statement must finish quickly, since new messages cannot be stored while it
	 * runs. On MariaDB, the statement delays the renewal of the lease too.
	 */
	private static final int MAX_JOINED = 8;

	/**
	 * An overwrite counts as small if the file does not shrink, and has at most this many
	 * bytes afterwards.
	 */
	private static final int SMALL_BYTES = 16 << 10;

	/**
	 * After small overwrites, the replaced files and listings are deleted only once this
	 * many have accumulated. Deleting them at once would cost each checkpoint two more
	 * commits.
	 */
	private static final int MAX_SUPERSEDED = 64;

	private final Map<String, StoredFile> files = new TreeMap<>();

	/**
	 * The ranges of file numbers (first to last) that the stored listing does not name,
	 * and that can be deleted.
	 */
	private final NavigableMap<Long, Long> unneeded = new TreeMap<>();

	/**
	 * The numbers of deleted or replaced files. Their rows must stay until the next
	 * listing is stored.
	 */
	private final List<Long> dropped = new ArrayList<>();

	/**
	 * The last file number assigned. Its upper 32 bits are the lease number, so no two
	 * leaders assign the same file number.
	 */
	private long lastNumber;

	/** The number of the stored listing, or 0. */
	private long listingNumber;

	private boolean changed;

	/** Whether the listing has unstored changes other than small overwrites. */
	private boolean majorChange;

	/** Whether all {@link #unneeded} rows result from small overwrites. */
	private boolean onlySuperseded;

	/**
	 * Reads the newest listing.
	 * @throws StoreException if a later version wrote it
	 */
	FileListing(FrameTable.@Nullable Row stored, long tenure, String location) {
		this.lastNumber = tenure << Integer.SIZE;
		if (stored != null) {
			this.listingNumber = stored.key();
			decode(new FieldReader(stored.content()), location);
		}
		// An earlier leader may have left rows of unlisted files, so mark all file
		// numbers that the listing does not name for deletion.
		long first = this.listingNumber + 1;
		for (long named : numbers()) {
			this.unneeded.put(first, named - 1);
			first = named + 1;
		}
		this.unneeded.put(first, this.lastNumber);
		this.unneeded.entrySet().removeIf((range) -> range.getKey() > range.getValue());
	}

	private void decode(FieldReader fields, String location) {
		int format = fields.readInt();
		if (format != FORMAT) {
			throw new StoreException(StoreException.Kind.UNKNOWN_FORMAT, location,
					"has the format " + format + ", which this version does not know",
					"Nothing was changed. Run the version that wrote it or a later one.", null);
		}
		for (int count = fields.readInt(); count > 0; count--) {
			this.files.put(fields.readText(), new StoredFile(fields.readLong()));
		}
	}

	private NavigableSet<Long> numbers() {
		return this.files.values().stream().map((file) -> file.number).collect(Collectors.toCollection(TreeSet::new));
	}

	List<String> names() {
		return List.copyOf(this.files.keySet());
	}

	Collection<StoredFile> files() {
		return this.files.values();
	}

	@Nullable StoredFile find(String name) {
		return this.files.get(name);
	}

	StoredFile create(String name) {
		StoredFile file = new StoredFile(++this.lastNumber);
		put(name, file);
		return file;
	}

	/** Returns whether there was such a file. */
	boolean rename(String from, String to) {
		StoredFile file = this.files.remove(from);
		if (file != null) {
			put(to, file);
		}
		return file != null;
	}

	private void put(String name, StoredFile file) {
		delete(name);
		this.files.put(name, file);
		this.changed = true;
		this.majorChange = true;
	}

	/** Returns whether there was such a file. */
	boolean delete(String name) {
		StoredFile file = this.files.remove(name);
		if (file != null) {
			drop(file.number);
			this.majorChange = true;
		}
		return file != null;
	}

	void replace(StoredFile file, byte[] content) {
		boolean smallOverwrite = file.size <= content.length && content.length <= SMALL_BYTES;
		drop(file.number);
		file.replace(++this.lastNumber, content);
		file.content = smallOverwrite ? content : null;
		this.majorChange |= !smallOverwrite;
	}

	private void drop(long number) {
		this.dropped.add(number);
		this.changed = true;
	}

	/** Whether the listing or one of its files has changes to be stored. */
	boolean isUnstored() {
		return this.changed || files().stream().anyMatch(StoredFile::isUnstored);
	}

	/** Returns the row to be stored next, or {@code null} if nothing has changed. */
	FrameTable.@Nullable Row drainChange() {
		return this.changed ? drain() : null;
	}

	/** Encodes the listing as a new row, which the caller must store. */
	FrameTable.Row drain() {
		if (this.listingNumber != 0) {
			this.dropped.add(this.listingNumber);
		}
		this.listingNumber = -(++this.lastNumber);
		this.dropped.forEach((number) -> this.unneeded.put(number, number));
		this.dropped.clear();
		this.changed = false;
		this.onlySuperseded &= !this.majorChange;
		this.majorChange = false;
		FieldWriter fields = new FieldWriter(256).writeInt(FORMAT).writeInt(this.files.size());
		this.files.forEach((name, file) -> {
			fields.writeText(name).writeLong(file.number);
			file.renumbered = false;
		});
		return new FrameTable.Row(this.listingNumber, fields.toByteArray());
	}

	boolean isDeletionDue() {
		return !this.onlySuperseded || this.unneeded.size() >= MAX_SUPERSEDED;
	}

	/**
	 * Returns the ranges of numbers that can be deleted once the last change is stored.
	 * To save statements, a limited number of neighbouring ranges are joined into one, if
	 * no needed file lies between them.
	 */
	Map<Long, Long> drainUnneeded() {
		NavigableSet<Long> needed = numbers();
		needed.addAll(this.dropped);
		// Never join a range of listings (negative) with a range of files (positive): the
		// DELETE would span a wide gap of already deleted rows.
		needed.add(0L);
		NavigableMap<Long, Long> ranges = new TreeMap<>();
		int most = this.onlySuperseded ? MAX_SUPERSEDED : MAX_JOINED;
		int joined = 0;
		for (Map.Entry<Long, Long> range : this.unneeded.entrySet()) {
			Map.Entry<Long, Long> before = ranges.lastEntry();
			if (before != null && joined < most && needed.subSet(before.getValue(), range.getKey()).isEmpty()) {
				ranges.put(before.getKey(), range.getValue());
				joined++;
			}
			else {
				ranges.put(range.getKey(), range.getValue());
				joined = 1;
			}
		}
		this.unneeded.clear();
		this.onlySuperseded = true;
		return ranges;
	}

}
