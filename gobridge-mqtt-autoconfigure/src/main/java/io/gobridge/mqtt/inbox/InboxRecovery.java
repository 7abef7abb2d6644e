package io.gobridge.mqtt.inbox;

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
 * since. Every frame is synced before the next begins, so a crash can only tear the last
 * one, whose messages were never acknowledged. Anything else that is unreadable is
 * damage.
 */
final class InboxRecovery implements InboxRecord.QueueLookup {

	private static final Logger logger = LoggerFactory.getLogger(InboxRecovery.class);

	private static final Pattern SEGMENT = Pattern.compile("\\d{19}" + Pattern.quote(Segment.SUFFIX));

	private final InboxLog log;

	private final InboxHealth health;

	/** The counters of the checkpoint. */
	private long knownSequences;

	private long knownQueues;

	private InboxRecovery(InboxLog log, InboxHealth health) {
		this.log = log;
		this.health = health;
	}

	/** Opens the log of a directory, which is released if that fails. */
	static InboxLog open(StoreDirectory directory, long maxSize, InboxHealth health) {
		InboxLog log = new InboxLog(directory, maxSize);
		try {
			new InboxRecovery(log, health).run();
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
	static NavigableSet<Long> segmentsIn(Path directory) throws IOException {
		try (Stream<Path> files = Files.list(directory)) {
			return files.map((file) -> String.valueOf(file.getFileName()))
				.filter(SEGMENT.asMatchPredicate())
				.map((name) -> Long.valueOf(name.substring(0, 19)))
				.collect(Collectors.toCollection(TreeSet::new));
		}
	}

	private void run() throws IOException {
		Path directory = this.log.directory.path();
		NavigableSet<Long> files = segmentsIn(directory);
		byte[] checkpoint = this.log.checkpoints.read();
		Map<Long, Segment> listed = (checkpoint != null) ? this.log.decode(checkpoint) : Map.of();
		if (checkpoint == null && (!files.isEmpty() || this.log.checkpoints.exist())) {
			this.health.missing(directory.resolve("progress"),
					"the progress of the routes is lost, so finished messages may be handled again");
		}
		this.knownSequences = this.log.nextSequence;
		this.knownQueues = this.log.nextQueue;
		Set<Long> all = new TreeSet<>(files);
		all.addAll(listed.keySet());
		long last = 0;
		for (long first : all) {
			Segment known = listed.get(first);
			if (first <= last || (!files.contains(first)
					&& Files.exists(InboxLog.finishedMarker(Segment.path(directory, first))))) {
				// Finished, or merged into the segment before it.
				this.log.discard(Segment.path(directory, first));
				continue;
			}
			Segment segment = files.contains(first) ? open(first, known, files.higher(first) == null) : null;
			if (segment != null) {
				this.log.add(segment);
				last = segment.last;
			}
			else if (known != null && !known.shares.isEmpty() && !files.contains(first)) {
				this.health.missing(known.path, known.unfinishedCount() + " unhandled messages were in it");
			}
			this.log.nextSequence = Math.max(this.log.nextSequence, Math.max(first, last) + 1);
		}
		Files.deleteIfExists(this.log.temporary());
	}

	private @Nullable Segment open(long first, @Nullable Segment known, boolean newest) throws IOException {
		Path file = Segment.path(this.log.directory.path(), first);
		Long salt = this.log.directory.salt(file, Segment.FORMAT);
		if (salt == null && known == null) {
			this.health.damaged(file, "all of its messages are unreadable");
			this.log.discard(file);
			return null;
		}
		Segment segment = new Segment(this.log.directory.path(), first,
				(salt != null) ? salt : Objects.requireNonNull(known).salt);
		segment.length = Files.size(file);
		segment.damaged = salt == null;
		// What a crash cannot have torn.
		long sound = newest ? 0 : segment.length;
		if (known != null && known.salt == segment.salt) {
			if (known.length == segment.length) {
				known.damaged = segment.damaged;
				return known;
			}
			sound = known.length;
		}
		try {
			cutTornTail(segment, sound);
			segment.damaged |= segment.length < sound;
			segment.damaged |= !segment.scan(this, (record) -> segment.add(record.in(record.unfinished())));
			// A process that was killed may not have synced it.
			segment.file().force();
		}
		finally {
			segment.closeFile();
		}
		return segment;
	}

	private void cutTornTail(Segment segment, long sound) throws IOException {
		long at = Math.max(sound, FrameFile.START);
		while (at < segment.length) {
			FrameFile.Frame frame = segment.file().read(at, segment.length);
			if (frame != null && (frame.end() < segment.length || hasAllValues(segment, frame))) {
				at = frame.end();
				continue;
			}
			long behind = segment.file().find(at + 1, segment.length, -1);
			if (behind < 0) {
				logger.warn("{} bytes at the end of {} are ignored: the process ended before they were synced, "
						+ "so their messages were not acknowledged", segment.length - at, segment.path);
				segment.file().truncate(at);
				segment.length = at;
			}
			else {
				at = behind;
			}
		}
	}

	private boolean hasAllValues(Segment segment, FrameFile.Frame frame) throws IOException {
		for (InboxRecord record : InboxRecord.decode(frame, this.log)) {
			if (segment.value(record) == null) {
				return false;
			}
		}
		return true;
	}

	/** A queue that the checkpoint knew and does not list had no backlog then. */
	@Override
	public InboxQueue find(long number, byte[] address) {
		this.log.nextQueue = Math.max(this.log.nextQueue, number + 1);
		return this.log.queues.computeIfAbsent(number, (absent) -> new InboxQueue(number, Address.decode(address),
				(number < this.knownQueues) ? this.knownSequences : 0));
	}

}
