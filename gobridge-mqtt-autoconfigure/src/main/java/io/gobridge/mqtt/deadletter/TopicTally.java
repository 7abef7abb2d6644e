package io.gobridge.mqtt.deadletter;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetterTopics.Count;

/**
 * Finds the topics with the most dead letters, using about 12 MiB of heap for any number
 * of topics.
 * <p>
 * If the exact counts do not fit into memory, the first pass only computes an upper
 * estimate for each topic, in a count-min sketch. A second pass then counts the topics
 * with the highest estimates exactly. So every reported count is exact, but a topic may
 * be missing if a great many other topics have almost the same count.
 */
final class TopicTally {

	/**
	 * Limits the total length of the topics in a result, since one topic may have 64 KiB.
	 */
	static final int MAX_LISTED_CHARS = 1 << 20;

	private static final int MAX_BYTES = 8 << 20;

	/**
	 * The estimated number of bytes that one counted topic takes on the heap, without its
	 * characters.
	 */
	private static final int ENTRY_BYTES = 160;

	private static final int SLOT_BITS = 20;

	private static final Comparator<Count> LARGEST_FIRST = Comparator.comparingLong(Count::count)
		.reversed()
		.thenComparing(Count::topic);

	private final Map<String, Long> counts = new HashMap<>();

	private long bytes;

	private long matching;

	/**
	 * The count-min sketch. Empty as long as the exact counts of all topics fit into
	 * memory.
	 */
	private int[] sketch = new int[0];

	/**
	 * The topics that the second pass is counting, each with its estimate from the
	 * sketch.
	 */
	private final TreeSet<Count> candidates = new TreeSet<>(LARGEST_FIRST);

	/**
	 * The topic with the highest estimate that the second pass has evicted for lack of
	 * memory. Only a topic that ranks above it can become a candidate. The initial value
	 * ranks below all topics.
	 */
	private Count refused = new Count("", -1);

	private TopicTally() {
	}

	/**
	 * Returns the topics with the most dead letters.
	 * @param source passes the topic of each dead letter to a consumer; it may be called
	 * twice
	 */
	static DeadLetterTopics count(Consumer<Consumer<String>> source, int limit) {
		TopicTally tally = new TopicTally();
		source.accept(tally::add);
		if (tally.sketch.length > 0) {
			tally.matching = 0;
			source.accept(tally::recount);
		}
		List<Count> counts = new ArrayList<>();
		tally.counts.forEach((topic, count) -> counts.add(new Count(topic, count)));
		return largest(counts, limit, tally.matching);
	}

	static DeadLetterTopics largest(List<Count> counts, int limit, long matching) {
		List<Count> listed = new ArrayList<>();
		long chars = 0;
		long sum = 0;
		for (Count count : counts.stream().sorted(LARGEST_FIRST).toList()) {
			if (listed.size() >= limit || chars >= MAX_LISTED_CHARS) {
				break;
			}
			listed.add(count);
			chars += count.topic().length();
			sum += count.count();
		}
		// With a database, the counts and the total come from two queries. The total may
		// be below the sum of the counts if dead letters were deleted between these
		// queries.
		return new DeadLetterTopics(listed, Math.max(matching, sum));
	}

	private void add(String topic) {
		this.matching++;
		if (this.sketch.length > 0) {
			raise(topic, 1);
		}
		else if (this.counts.merge(topic, 1L, Long::sum) == 1) {
			this.bytes += weight(topic);
			if (this.bytes > MAX_BYTES) {
				this.sketch = new int[1 << SLOT_BITS];
				this.counts.forEach(this::raise);
				this.counts.clear();
				this.bytes = 0;
			}
		}
	}

	private void raise(String topic, long count) {
		int[] slots = slots(topic);
		int raised = (int) Math.min(Integer.MAX_VALUE, estimate(slots) + count);
		for (int slot : slots) {
			this.sketch[slot] = Math.max(this.sketch[slot], raised);
		}
	}

	private long estimate(int[] slots) {
		return Math.min(this.sketch[slots[0]], this.sketch[slots[1]]);
	}

	/**
	 * Counts a topic in the second pass. An evicted topic never becomes a candidate
	 * again, since its count would lack the earlier occurrences.
	 */
	private void recount(String topic) {
		this.matching++;
		if (this.counts.computeIfPresent(topic, (same, count) -> count + 1) != null) {
			return;
		}
		Count candidate = new Count(topic, estimate(slots(topic)));
		if (LARGEST_FIRST.compare(candidate, this.refused) >= 0) {
			return;
		}
		this.candidates.add(candidate);
		this.counts.put(topic, 1L);
		this.bytes += weight(topic);
		while (this.bytes > MAX_BYTES) {
			this.refused = this.candidates.last();
			this.candidates.remove(this.refused);
			this.counts.remove(this.refused.topic());
			this.bytes -= weight(this.refused.topic());
		}
	}

	/**
	 * Hashes a topic to its two slots in the sketch. {@link String#hashCode()} would
	 * collide for many short device names.
	 */
	private static int[] slots(String topic) {
		long hash = 0;
		for (int index = 0; index < topic.length(); index++) {
			hash = (hash ^ (hash >>> 29) ^ topic.charAt(index)) * 0x9E37_79B9_7F4A_7C15L;
		}
		hash = (hash ^ (hash >>> 32)) * 0x9E37_79B9_7F4A_7C15L;
		return new int[] { (int) (hash >>> (Long.SIZE - SLOT_BITS)),
				(int) ((hash << SLOT_BITS) >>> (Long.SIZE - SLOT_BITS)) };
	}

	private static long weight(String topic) {
		return ENTRY_BYTES + 2L * topic.length();
	}

}
