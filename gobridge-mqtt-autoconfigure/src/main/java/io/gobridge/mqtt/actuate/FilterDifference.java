package io.gobridge.mqtt.actuate;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a topic does not match a filter, by naming the first level at which they
 * differ.
 *
 * @param level the number of that level, counted from 1
 * @param expected that level of the filter, or {@code null} if the filter has ended
 * @param actual that level of the topic, or {@code null} if the topic has ended
 * @param likeness how many of the filter's literal levels occur in the topic, ignoring
 * position and letter case
 */
record FilterDifference(TopicFilter filter, int level, @Nullable String expected, @Nullable String actual,
		long likeness) {

	/**
	 * Sorts the most similar filter first. It compares {@code likeness} before
	 * {@code level}, because a stray leading slash in the topic makes every filter differ
	 * at level 1.
	 */
	static final Comparator<FilterDifference> CLOSEST_FIRST = Comparator.comparingLong(FilterDifference::likeness)
		.thenComparingInt(FilterDifference::level)
		.reversed();

	static FilterDifference of(TopicFilter filter, String topic) {
		List<String> wanted = levels(filter.matchFilter());
		List<String> given = levels(topic);
		int at = 0;
		// In MQTT, no wildcard matches a first level that begins with $.
		while (at < wanted.size() && at < given.size() && (wanted.get(at).equals(given.get(at))
				|| ("+".equals(wanted.get(at)) && (at > 0 || !topic.startsWith("$"))))) {
			at++;
		}
		Set<String> words = given.stream().map(FilterDifference::normalize).collect(Collectors.toSet());
		return new FilterDifference(filter, at + 1, (at < wanted.size()) ? wanted.get(at) : null,
				(at < given.size()) ? given.get(at) : null,
				wanted.stream().map(FilterDifference::normalize).filter(words::contains).count());
	}

	private static List<String> levels(String text) {
		return Arrays.asList(text.split("/", -1));
	}

	private static String normalize(String level) {
		return level.strip().toLowerCase(Locale.ROOT);
	}

	/** Explains the mismatch in one sentence for the operator. */
	String explanation() {
		if (this.actual == null) {
			return "The topic ends after level " + (this.level - 1) + ", but the filter continues with "
					+ show(Objects.requireNonNull(this.expected));
		}
		if (this.expected == null) {
			return "The filter ends after level " + (this.level - 1) + ", but the topic continues with "
					+ show(this.actual) + (this.actual.isEmpty() ? ": a trailing slash begins a further level" : "");
		}
		return "Level " + this.level + " of the topic is " + (this.actual.isEmpty() ? "empty" : show(this.actual))
				+ ", but the filter has " + show(this.expected) + hint(this.expected, this.actual);
	}

	private String hint(String expected, String actual) {
		if (actual.isEmpty() || expected.isEmpty()) {
			return ": the " + (actual.isEmpty() ? "topic" : "filter")
					+ ((this.level == 1) ? " begins with a slash" : " has a slash too many");
		}
		if ("+".equals(expected) || "#".equals(expected)) {
			return ": no wildcard matches a first level that begins with $";
		}
		if (expected.strip().equals(actual.strip())) {
			return ": spaces count";
		}
		return normalize(expected).equals(normalize(actual)) ? ": topics are case-sensitive" : "";
	}

	private static String show(String level) {
		return level.isEmpty() ? "an empty level" : TopicNames.printable(level);
	}

}
