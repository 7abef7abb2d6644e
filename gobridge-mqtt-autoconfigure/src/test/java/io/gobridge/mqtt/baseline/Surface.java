package io.gobridge.mqtt.baseline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The public contract of one version, as subjects (a member, key, meter or field) with
 * traits. The text form has one subject a line: {@code subject | trait | trait}.
 */
final class Surface {

	/** The trait of a type that applications can implement or extend. */
	static final String EXTENSIBLE = "extensible";

	/**
	 * Prefix of the traits that name a method which applications must implement. Adding
	 * such a trait to an extensible type is a breaking change.
	 */
	static final String REQUIRES = "requires ";

	private static final String SEPARATOR = " | ";

	private final Map<String, Set<String>> subjects = new TreeMap<>();

	static Surface read(Path file) throws IOException {
		return parse(Files.readString(file));
	}

	static Surface parse(String text) {
		Surface surface = new Surface();
		text.lines().filter((line) -> !line.isBlank() && !line.startsWith("#")).forEach((line) -> {
			String[] parts = line.split(Pattern.quote(SEPARATOR));
			surface.add(parts[0], Arrays.copyOfRange(parts, 1, parts.length));
		});
		return surface;
	}

	void add(String subject, String... traits) {
		this.subjects.computeIfAbsent(subject, (key) -> new TreeSet<>()).addAll(List.of(traits));
	}

	Set<String> subjects() {
		return this.subjects.keySet();
	}

	Set<String> traits(String subject) {
		return this.subjects.getOrDefault(subject, Set.of());
	}

	/**
	 * Lists the changes in a later version that break an application written against this
	 * version.
	 */
	List<String> breaksIn(Surface later) {
		List<String> breaks = new ArrayList<>();
		this.subjects.forEach((subject, traits) -> {
			Set<String> now = later.subjects.get(subject);
			if (now == null) {
				breaks.add(subject + ": removed or changed");
				return;
			}
			traits.stream()
				.filter((trait) -> !trait.startsWith(REQUIRES) && !now.contains(trait))
				.forEach((trait) -> breaks.add(subject + ": no longer " + trait));
			now.stream()
				.filter((trait) -> traits.contains(EXTENSIBLE) && trait.startsWith(REQUIRES) && !traits.contains(trait))
				.forEach((trait) -> breaks.add(subject + ": now " + trait));
		});
		return breaks;
	}

	@Override
	public String toString() {
		StringBuilder text = new StringBuilder();
		this.subjects.forEach((subject, traits) -> {
			text.append(subject);
			traits.forEach((trait) -> text.append(SEPARATOR).append(trait));
			text.append('\n');
		});
		return text.toString();
	}

}
