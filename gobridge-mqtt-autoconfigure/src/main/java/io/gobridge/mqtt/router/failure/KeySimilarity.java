package io.gobridge.mqtt.router.failure;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * How much the name of a key resembles those that fail in an outage. Keys with the same
 * dependency tend to share a word, such as their tenant, wherever in the topic that is.
 * So the least similar key is the most likely to succeed, and tenants take turns whatever
 * their size. It only orders the keys, and holds none back. Not thread-safe.
 */
final class KeySimilarity {

	/** Counting begins anew after so many probes, so that old ones lose their weight. */
	private static final int MAX_PROBES = 1024;

	/** How many words may be known before first attempts add no more. */
	private static final int MAX_WORDS = 4096;

	private static final int MAX_WORDS_OF_KEY = 16;

	/** The probes that had a word in their key, by the hash of the word. */
	private final Map<Integer, Integer> counts = new HashMap<>();

	private int probes;

	/** The hashes of the runs of letters and digits in a key, with their positions. */
	static int[] words(String key) {
		int[] words = new int[MAX_WORDS_OF_KEY];
		int count = 0;
		int start = 0;
		for (int end = 0; end <= key.length() && count < words.length; end++) {
			if (end == key.length() || !Character.isLetterOrDigit(key.charAt(end))) {
				if (end > start) {
					words[count] = key.substring(start, end).hashCode() * MAX_WORDS_OF_KEY + count;
					count++;
				}
				start = end + 1;
			}
		}
		return Arrays.copyOf(words, count);
	}

	/** All first attempts count as one probe, or a large tenant would lose its turns. */
	void failed(int[] words) {
		if (this.counts.size() < MAX_WORDS) {
			for (int word : words) {
				this.counts.putIfAbsent(word, 1);
			}
		}
	}

	void probed(int[] words) {
		if (++this.probes > MAX_PROBES) {
			clear();
		}
		for (int word : words) {
			this.counts.merge(word, 1, Integer::sum);
		}
	}

	void succeeded(String key) {
		for (int word : words(key)) {
			this.counts.remove(word);
		}
	}

	int of(int[] words) {
		int similarity = 0;
		for (int word : words) {
			similarity += this.counts.getOrDefault(word, 0);
		}
		return similarity;
	}

	void clear() {
		this.counts.clear();
		this.probes = 0;
	}

}
