package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.FrameFile;
import io.gobridge.mqtt.store.StoreDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the state of a log from its last checkpoint and the segments that have changed
 * since. Every frame (a batch of records) is synced before the next begins, so a crash
 * can leave only the last frame incomplete. The messages of that frame were never
 * acknowledged. Any other unreadable data counts as damage.
 */
public final class LogRecovery<O extends RecordOwner> {

	private static final Logger logger = LoggerFactory.getLogger(LogRecovery.class);

	private static final Pattern SEGMENT = Pattern.compile("\\d{19}" + Pattern.quote(Segment.SUFFIX));

	private final InboxLog<O> log;

	/**
	 * The first sequence number that was still unused when the checkpoint was written.
	 */
	private long checkpointEnd;

	private LogRecovery(InboxLog<O> log) {
		this.log = log;
	}

	/** Opens the log in a directory. If that fails, the directory's lock is released. */
	public static <O extends RecordOwner> InboxLog<O> open(StoreDirectory directory, long maxSize, OwnerTable<O> owners,
			InboxHealth health) {
		InboxLog<O> log = new InboxLog<>(directory, maxSize, owners, health);
		try {
			new LogRecovery<>(log).run();
			return log;
		}
		catch (IOException ex) {
			log.close();
			throw directory.explain("opened", ex);
		}
		catch (RuntimeException ex) {
			log.close();
			throw ex;
		}
	}

	/** The sequence numbers that name the segments of a directory. */
	public static NavigableSet<Long> segmentsIn(Path directory) throws IOException {
		try (Stream<Path> files = Files.list(directory)) {
			return files.map((file) -> String.valueOf(file.getFileName()))
				.filter(SEGMENT.asMatchPredicate())
				.map((name) -> Long.valueOf(name.substring(0, 19)))
				.collect(Collectors.toCollection(TreeSet::new));
		}
	}

	/** Whether a directory may have a checkpoint, which an inbox writes at its start. */
	public static boolean mayHaveCheckpoint(Path directory) {
		return CheckpointStore.mayExistIn(directory);
	}

	private void run() throws IOException {
		Path directory = this.log.directory.path();
		NavigableSet<Long> files = segmentsIn(directory);
		byte[] checkpoint = this.log.checkpoints.read();
		Map<Long, Segment<O>> listed = (checkpoint != null) ? this.log.decode(checkpoint) : Map.of();
		if (checkpoint == null && (!files.isEmpty() || this.log.checkpoints.hasFiles())) {
			this.log.health.missing(directory.resolve("progress"),
					"the progress of the routes is lost, so finished messages may be handled again");
		}
		this.checkpointEnd = this.log.nextSequence;
		this.log.recoveredEnd = this.checkpointEnd;
		Set<Long> all = new TreeSet<>(files);
		all.addAll(listed.keySet());
		long last = 0;
		for (long first : all) {
			Segment<O> known = listed.get(first);
			Path file = Segment.path(directory, first);
			boolean mergedIntoPrevious = first <= last;
			if (mergedIntoPrevious || (!files.contains(first) && Files.exists(InboxLog.finishedMarker(file)))) {
				if (known != null) {
					this.log.owners.lost(known.latest());
				}
				this.log.discard(file);
				continue;
			}
			Segment<O> segment = files.contains(first) ? open(first, known, files.higher(first) == null) : null;
			if (segment != null) {
				this.log.add(segment);
				last = segment.last;
				this.log.recoveredEnd = Math.max(this.log.recoveredEnd, last + 1);
			}
			else {
				this.log.owners.lost(OwnerTable.UNKNOWN_ARRIVAL);
				if (known != null && !known.shares.isEmpty() && !files.contains(first)) {
					this.log.health.missing(known.path, known.unfinishedCount() + " unhandled messages were in it");
				}
			}
			this.log.neverUse(Math.max(first, last));
		}
		Files.deleteIfExists(this.log.temporary());
		this.log.stale().readMarkers();
	}

	private @Nullable Segment<O> open(long first, @Nullable Segment<O> known, boolean newest) throws IOException {
		Path file = Segment.path(this.log.directory.path(), first);
		Long salt = this.log.directory.salt(file, Segment.FORMAT);
		if (salt == null && known == null) {
			this.log.health.damaged(file, "all of its messages are unreadable");
			this.log.discard(file);
			return null;
		}
		Segment<O> segment = new Segment<>(this.log.directory, first,
				(salt != null) ? salt : Objects.requireNonNull(known).salt);
		segment.length = Files.size(file);
		segment.damaged = salt == null;
		// The bytes before this offset were synced, so a crash cannot have torn them.
		long synced = newest ? 0 : segment.length;
		if (known != null && known.salt == segment.salt) {
			if (known.length == segment.length) {
				known.damaged = segment.damaged;
				return known;
			}
			synced = known.length;
			segment.adoptions.putAll(known.adoptions);
		}
		else if (known != null) {
			// The checkpoint does not know which kept records the rewrite has dropped.
			this.log.owners.lost(known.latest());
		}
		try {
			cutTornTail(segment, synced);
			boolean intact = segment.scan((number, key) -> this.log.owners.recover(number, key, this.checkpointEnd),
					(record) -> segment.add(record.withOwners(record.unfinishedOwners()), this.log.owners.keptFrom()));
			if (!intact || segment.length < synced) {
				// Report the damage here, and not during the repair. The next checkpoint
				// comes before the repair, and stores counts without the unreadable
				// records. The repair therefore could not tell that records are missing.
				this.log.health.damaged(file, "a part is unreadable");
				segment.damaged = true;
				segment.damageReported = true;
				this.log.owners.lost(OwnerTable.UNKNOWN_ARRIVAL);
				skipUnseenNumbers(segment);
			}
			// Sync the segment before relying on it. The previous process may have been
			// killed before it synced the file.
			segment.file().force();
		}
		finally {
			segment.closeFile();
		}
		return segment;
	}

	/**
	 * Skips the sequence numbers and queue numbers that unreadable records may use. Those
	 * records may become readable again before the repair, and would then clash with new
	 * records. One number is skipped for each byte of the segment, since a segment cannot
	 * have more records than bytes.
	 */
	private void skipUnseenNumbers(Segment<O> segment) {
		this.log.neverUse(Math.max(segment.first, segment.last) + segment.length);
		this.log.owners.skipNumbers(segment.length);
	}

	private void cutTornTail(Segment<O> segment, long synced) throws IOException {
		long at = Math.max(synced, FrameFile.START);
		while (at < segment.length) {
			FrameFile.Frame frame = segment.frameAt(at);
			if (frame != null && (frame.end() < segment.length || hasAllValues(segment, frame))) {
				at = frame.end();
				continue;
			}
			long nextFrame = segment.file().find(at + 1, segment.length, -1);
			if (segment.hasBadSectors()) {
				// Do not truncate: the unreadable sectors may hold acknowledged messages.
				segment.damaged = true;
				return;
			}
			if (nextFrame < 0) {
				logger.warn("{} bytes at the end of {} are ignored: the process ended before they were synced, "
						+ "so their messages were not acknowledged", segment.length - at, segment.path);
				segment.file().truncate(at);
				segment.length = at;
			}
			else {
				at = nextFrame;
			}
		}
	}

	private boolean hasAllValues(Segment<O> segment, FrameFile.Frame frame) throws IOException {
		for (InboxRecord<O> record : InboxRecord.decode(frame, this.log.owners)) {
			if (segment.value(record) == null) {
				return false;
			}
		}
		return true;
	}

}
