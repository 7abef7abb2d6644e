package io.gobridge.mqtt.store;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.params.provider.Arguments;

/**
 * The releases whose stored data is in {@code released-data}, named by their commit.
 * {@code -Dtest.releases} chooses the {@code usual} ones, the {@code further} ones, or
 * {@code both}.
 */
public final class Releases {

	/** Oldest first. */
	private static final List<String> ALL = List.of("f8974e9", "0fc4182", "21927824", "c798cb40", "c43941ba",
			"2658347e", "5448114b", "1113f8de", "36cca5e2", "cf3a79a6", "1f792a52");

	/** Left to the step {@code slow}, so that no release makes {@code .ci/run} longer. */
	private static final Set<String> FURTHER = Set.of("cf3a79a6");

	public static final String LAST = ALL.getLast();

	private Releases() {
	}

	/** Returns the chosen releases from the given one on. */
	public static Stream<String> since(String first) {
		return ALL.subList(ALL.indexOf(first), ALL.size()).stream().filter(Releases::isChosen);
	}

	/** Returns each chosen release from the given one on, with each of the databases. */
	public static Stream<Arguments> since(String first, DatabaseKind[] kinds) {
		return since(first).flatMap((release) -> Stream.of(kinds).map((kind) -> Arguments.of(release, kind)));
	}

	/** Returns the comma-separated rows whose first value is a chosen release. */
	public static Stream<Arguments> rows(String... rows) {
		return Stream.of(rows)
			.map((row) -> row.split(", "))
			.filter((values) -> isChosen(values[0]))
			.map((values) -> Arguments.of((Object[]) values));
	}

	static boolean isAtLeast(String release, String first) {
		return ALL.indexOf(release) >= ALL.indexOf(first);
	}

	private static boolean isChosen(String release) {
		String choice = System.getProperty("test.releases", "both");
		return switch (choice) {
			case "usual" -> !FURTHER.contains(release);
			case "further" -> FURTHER.contains(release);
			case "both" -> true;
			default -> throw new IllegalArgumentException("test.releases is usual, further or both, not " + choice);
		};
	}

}
