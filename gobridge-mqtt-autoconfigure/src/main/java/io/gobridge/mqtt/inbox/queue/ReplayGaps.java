package io.gobridge.mqtt.inbox.queue;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;

/**
 * The arrival times at which routes may have handled messages that no replay can bring
 * back. A gap may be wider than the truth, and is never narrower. Times are milliseconds
 * of the epoch, and ranges include both ends. Only for the thread of the inbox.
 */
final class ReplayGaps {

	static final long BEGINNING = Long.MIN_VALUE;

	/** The end of a gap that lasts until the inbox is opened next. */
	static final long OPEN = OwnerTable.UNKNOWN_ARRIVAL;

	/** Beyond this many gaps of a route, the two closest are joined. */
	private static final int MAX_GAPS = 16;

	/** The end of each gap by its start, for each route. */
	private final Map<String, NavigableMap<Long, Long>> byRoute = new HashMap<>();

	/** The end of the gap that all routes have since the beginning. */
	private long common = OPEN;

	/** Ends the open gaps at the last time at which an earlier run may have received. */
	void close(long time) {
		this.common = (this.common == OPEN) ? time : this.common;
		this.byRoute.values()
			.forEach((gaps) -> gaps.replaceAll((start, end) -> (end == OPEN) ? Math.max(start, time) : end));
	}

	/** The end of the gap that all routes have. */
	long common() {
		return this.common;
	}

	/** Adds a gap for all routes, from the beginning to a time. */
	void addUntil(long end) {
		this.common = Math.max(this.common, end);
	}

	/** Removes the gap of all routes, since no message has preceded this inbox. */
	void clearCommon() {
		this.common = BEGINNING;
	}

	void add(String route, long start, long end) {
		NavigableMap<Long, Long> gaps = this.byRoute.computeIfAbsent(route, (absent) -> new TreeMap<>());
		gaps.merge(start, end, Math::max);
		while (gaps.size() > MAX_GAPS) {
			long closest = Collections
				.min(gaps.headMap(gaps.lastKey()).entrySet(), Comparator.comparingDouble(
						(gap) -> (double) Objects.requireNonNull(gaps.higherKey(gap.getKey())) - gap.getValue()))
				.getKey();
			gaps.merge(closest, Objects.requireNonNull(gaps.tailMap(closest, false).pollFirstEntry()).getValue(),
					Math::max);
		}
	}

	/** Whether the range of a replay touches a gap of a route with these ids. */
	boolean touch(Set<String> ids, BacklogSelection range) {
		return (this.common != BEGINNING && range.overlaps(BEGINNING, this.common)) || ids.stream()
			.flatMap((id) -> this.byRoute.getOrDefault(id, Collections.emptyNavigableMap()).entrySet().stream())
			.anyMatch((gap) -> range.overlaps(gap.getKey(), gap.getValue()));
	}

	void write(FieldWriter checkpoint) {
		this.byRoute.values().forEach((gaps) -> gaps.values().removeIf((end) -> end <= this.common));
		this.byRoute.values().removeIf(Map::isEmpty);
		checkpoint.writeLong(this.common).writeInt(this.byRoute.size());
		this.byRoute.forEach((route, gaps) -> {
			checkpoint.writeText(route).writeInt(gaps.size());
			gaps.forEach((start, end) -> checkpoint.writeLong(start).writeLong(end));
		});
	}

	void read(FieldReader checkpoint) {
		this.common = checkpoint.readLong();
		for (int routes = checkpoint.readInt(); routes > 0; routes--) {
			String route = checkpoint.readText();
			for (int gaps = checkpoint.readInt(); gaps > 0; gaps--) {
				add(route, checkpoint.readLong(), checkpoint.readLong());
			}
		}
	}

}
