package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.StoreDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the segments that may have the bytes of messages which were discarded, given up,
 * or have outlasted the retention. A round of scrubbing removes those bytes.
 * <p>
 * A segment stays stale while it has a backlog, since another route may still need the
 * message. An empty marker file keeps it stale across a restart. Only for the thread of
 * the inbox.
 */
public final class StaleSegments<O extends RecordOwner> {

	private static final Logger logger = LoggerFactory.getLogger(StaleSegments.class);

	private static final String SUFFIX = ".stale";

	private static final Pattern MARKER = Pattern.compile("\\d{1,18}" + Pattern.quote(SUFFIX));

	private static final long UNSCRUBBED = -1;

	private final StoreDirectory directory;

	private final NavigableMap<Long, Segment<O>> segments;

	/**
	 * How many unfinished records each stale segment had when it was last scrubbed, by
	 * the segment's first sequence number.
	 */
	private final NavigableMap<Long, Long> stale = new TreeMap<>();

	/** The segments that have a marker file. */
	private final Set<Long> marked = new HashSet<>();

	StaleSegments(StoreDirectory directory, NavigableMap<Long, Segment<O>> segments) {
		this.directory = directory;
		this.segments = segments;
	}

	/** Makes the segment of a record stale. */
	public void add(long sequence) {
		Long first = this.segments.floorKey(sequence);
		if (first != null) {
			this.stale.put(first, UNSCRUBBED);
		}
	}

	public void addAll() {
		this.segments.keySet().forEach(this::add);
	}

	boolean contains(Segment<O> segment) {
		return this.stale.containsKey(segment.first);
	}

	public void clear() {
		this.stale.clear();
	}

	/**
	 * The first sequence numbers of the stale segments that were not scrubbed since their
	 * backlog last changed.
	 */
	public List<Long> unscrubbed() {
		return this.stale.entrySet().stream().filter((entry) -> {
			Segment<O> segment = this.segments.get(entry.getKey());
			return segment != null && segment.unfinishedCount() != entry.getValue();
		}).map(Map.Entry::getKey).toList();
	}

	void scrubbed(Segment<O> segment) {
		if (segment.shares.isEmpty()) {
			this.stale.remove(segment.first);
		}
		else {
			this.stale.put(segment.first, segment.unfinishedCount());
		}
	}

	void readMarkers() throws IOException {
		try (Stream<Path> files = Files.list(this.directory.path())) {
			files.map((file) -> String.valueOf(file.getFileName()))
				.filter(MARKER.asMatchPredicate())
				.forEach((name) -> this.marked.add(Long.valueOf(name.replace(SUFFIX, ""))));
		}
		this.marked.forEach(this::add);
	}

	/**
	 * Updates the marker files. A failure must not keep a checkpoint from being stored.
	 */
	void writeMarkers() {
		this.stale.keySet().retainAll(this.segments.keySet());
		try {
			boolean created = false;
			for (long first : this.stale.keySet()) {
				if (!this.marked.contains(first)) {
					Files.write(marker(first), new byte[0]);
					created |= this.marked.add(first);
				}
			}
			if (created) {
				this.directory.sync();
			}
			for (long first : List.copyOf(this.marked)) {
				if (!this.stale.containsKey(first)) {
					Files.deleteIfExists(marker(first));
					this.marked.remove(first);
				}
			}
		}
		catch (IOException ex) {
			logger.debug("The markers of stale segments in {} cannot be updated", this.directory.path(), ex);
		}
	}

	private Path marker(long first) {
		return this.directory.path().resolve(first + SUFFIX);
	}

}
