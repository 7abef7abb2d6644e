package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.RouteOverride;
import io.gobridge.mqtt.autoconfigure.properties.RouteProperties;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Suggests the property keys that were probably meant by a key that is mistyped, or
 * written at the wrong level.
 */
final class NearestKey {

	private static final KnownKeys KEYS = KnownKeys.of(MqttProperties.class);

	/**
	 * The cost of each element that the written name lacks, compared with a known key. A
	 * mistyped character costs 1. The known keys with the lowest total cost are
	 * suggested.
	 */
	private static final int MISSING = 2;

	private static final int SUPERFLUOUS = 3;

	private final ConfigurationPropertyName name;

	private final boolean variable;

	private final List<MapEntries> maps;

	private final TreeMap<Integer, List<String>> byCost = new TreeMap<>();

	private NearestKey(ConfigurationPropertyName name, boolean variable, List<MapEntries> maps) {
		this.maps = maps;
		this.name = name;
		this.variable = variable;
	}

	/**
	 * Returns the known key that is nearest to a name, or up to three keys if they are
	 * equally near.
	 * @param variable whether the name is an environment variable, in which the name of a
	 * map entry may span several elements
	 * @param maps the configured map entries, whose names are preferred in suggestions
	 */
	static List<String> to(ConfigurationPropertyName name, boolean variable, List<MapEntries> maps) {
		NearestKey search = new NearestKey(name, variable, maps);
		search.fromRoot(KnownKeys.ROOT.getNumberOfElements(), 0);
		return search.byCost.isEmpty() ? List.of()
				: search.byCost.firstEntry().getValue().stream().distinct().limit(3).toList();
	}

	private void fromRoot(int from, int cost) {
		List<String> words = KnownKeys.words(this.name, from);
		if (words.isEmpty()) {
			return;
		}
		within(KnownKeys.ROOT.toString(), KEYS, from, cost);
		ofSingleRoute(from, cost);
		for (Map.Entry<String, KnownKeys> map : KEYS.maps().entrySet()) {
			int typos = EditDistance.between(words.get(0), map.getKey());
			if (typos > 2) {
				continue;
			}
			// A misspelled 'sessions' or 'routes' costs extra, since the user more likely
			// meant 'session' or 'route', which are also keys.
			int base = cost + ((typos > 0) ? typos + SUPERFLUOUS : 0);
			String prefix = KnownKeys.ROOT + "." + map.getKey();
			int longest = Math.min(words.size() - 2, this.variable ? words.size() : 1);
			for (int i = 1; i <= longest; i++) {
				EntryName written = EntryName.in(this.name, from + 1, i);
				EntryName existing = existing(prefix, written);
				int ofEntry = (existing != null || !this.variable) ? base : base + i + SUPERFLUOUS;
				within(prefix + ((existing != null) ? existing : written), map.getValue(), from + i + 1, ofEntry);
				if (map.getKey().equals(MapEntries.SESSIONS)) {
					ofSingleRoute(from + i + 1, ofEntry);
				}
				else {
					within(KnownKeys.ROOT + ".route", KnownKeys.of(RouteProperties.class), from + i + 1,
							ofEntry + MISSING);
				}
				if (typos == 0) {
					// Also try the rest of the name as a top-level key. The user may have
					// put a key such as routes.* inside a map entry, where it does not
					// exist.
					fromRoot(from + i + 1, base + i + 3 * SUPERFLUOUS);
				}
			}
		}
	}

	/**
	 * Tries the name as a key of {@code routes.<id>} that was written without the route's
	 * id.
	 */
	private void ofSingleRoute(int from, int cost) {
		List<String> words = KnownKeys.words(this.name, from);
		if (words.size() > 2 && words.get(0).equals("routes")) {
			// The name already contains a route id.
			return;
		}
		boolean prefixed = words.size() > 1 && words.get(0).matches("routes?");
		within(KnownKeys.ROOT + ".routes.<id>", KnownKeys.of(RouteOverride.class), prefixed ? from + 1 : from,
				cost + (prefixed ? MISSING : MISSING + SUPERFLUOUS));
	}

	private @Nullable EntryName existing(String prefix, EntryName written) {
		return this.maps.stream()
			.filter((map) -> map.prefix().equals(prefix))
			.flatMap((map) -> map.names().stream())
			.filter((entry) -> entry.plain().equals(written.plain()))
			.findFirst()
			.orElse(null);
	}

	private void within(String prefix, KnownKeys keys, int from, int cost) {
		List<String> words = KnownKeys.words(this.name, from);
		String index = words.stream().filter((word) -> word.matches("\\d+")).findFirst().orElse("0");
		String whole = letters(String.join("", words));
		String tail = letters(String.join("", words.subList(1, words.size())));
		for (String key : keys.all()) {
			String meant = prefix + "." + key.replace("[0]", "[" + index + "]");
			List<String> elements = List.of(key.split("\\."));
			compare(meant, whole, "", elements, cost, true);
			// Also compare the name without its first word, except with the key
			// 'enabled'. That key switches the whole starter on or off, and would be a
			// bad suggestion for 'ssl.enabled'.
			if (!key.equals("enabled")) {
				compare(meant, tail, "", elements, cost + SUPERFLUOUS, false);
			}
		}
	}

	/**
	 * Records a known key as a candidate if the written name is close to it. The written
	 * name may lack any element of the key but the last.
	 */
	private void compare(String key, String written, String kept, List<String> rest, int cost, boolean complete) {
		String longer = kept + letters(rest.get(0));
		if (rest.size() > 1) {
			compare(key, written, longer, rest.subList(1, rest.size()), cost, complete);
			compare(key, written, kept, rest.subList(1, rest.size()), cost + MISSING, false);
			return;
		}
		int typos = EditDistance.between(written, longer);
		int length = written.length();
		if (typos <= (complete ? Math.max(2, length / 4) : length / 5)) {
			this.byCost.computeIfAbsent(cost + typos, (none) -> new ArrayList<>()).add(key);
		}
	}

	private static String letters(String text) {
		return EntryName.plain(text).replaceAll("\\d", "");
	}

}
