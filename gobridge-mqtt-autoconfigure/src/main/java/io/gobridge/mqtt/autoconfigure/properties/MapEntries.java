package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * Determines the entries of one map under {@code gobridge.mqtt}, and merges the different
 * spellings of an entry's name. Spring Boot's binder would create an entry for each
 * spelling: {@code plant-a}, {@code PLANTA} and {@code PLANT_A} would become the three
 * sessions {@code plant-a}, {@code planta} and {@code plant}.
 * <p>
 * The merged entry is named by its preferred spelling. Overriding a property must not
 * change that spelling, because the name of a session is part of its client identifier.
 * Three rules choose the spelling, in this order. A spelling from a file beats a spelling
 * from an environment variable. Next, the spelling that sets the {@code url} wins. Last,
 * the spelling from the source with the lowest precedence wins.
 */
public final class MapEntries {

	public static final String SESSIONS = "sessions";

	private final String map;

	private final KnownKeys known;

	/**
	 * The interpretations of all configured keys, highest precedence first. An
	 * environment variable may have several interpretations.
	 */
	private final List<Reading> readings = new ArrayList<>();

	private final Set<String> ambiguities = new LinkedHashSet<>();

	private MapEntries(String map, KnownKeys known, List<ConfiguredKey> keys) {
		this.map = map;
		this.known = known;
		List<Reading> spelled = new ArrayList<>();
		keys.stream().filter((key) -> !key.isVariable()).forEach((key) -> spelled.addAll(literally(key)));
		spelled.addAll(onlyInVariables(keys, spelled));
		Map<EntryName, EntryName> merged = merge(spelled, keys);
		List<EntryName> entries = merged.values().stream().distinct().toList();
		for (ConfiguredKey key : keys) {
			this.readings.addAll(key.isVariable() ? ofVariable(key, entries)
					: literally(key).stream().map((own) -> own.as(merged.getOrDefault(own.entry, own.entry))).toList());
		}
		findAmbiguities(entries);
	}

	/**
	 * Returns the entries of each map that has configured keys. Within an application
	 * context, use {@link MapEntryCache} instead.
	 */
	public static List<MapEntries> of(Environment environment) {
		return of(ConfiguredKey.below(KnownKeys.ROOT, ConfigurationPropertySources.get(environment)));
	}

	static List<MapEntries> of(List<ConfiguredKey> all) {
		List<MapEntries> maps = new ArrayList<>();
		KnownKeys.of(MqttProperties.class).maps().forEach((map, known) -> {
			ConfigurationPropertyName prefix = KnownKeys.ROOT.append(map);
			List<ConfiguredKey> keys = all.stream().filter((key) -> prefix.isAncestorOf(key.name())).toList();
			if (!keys.isEmpty()) {
				maps.add(new MapEntries(map, known, keys));
			}
		});
		return maps;
	}

	/** Returns the names of the entries of the map that is called {@code map}. */
	public static List<EntryName> names(List<MapEntries> maps, String map) {
		return maps.stream()
			.filter((entries) -> entries.map.equals(map))
			.flatMap((entries) -> entries.names().stream())
			.toList();
	}

	/**
	 * Interprets a key that is not an environment variable. An unknown key normally
	 * creates no entry. It does create an entry if Spring Boot refuses unknown keys from
	 * its source, but the key then fails the start anyway.
	 */
	private List<Reading> literally(ConfiguredKey key) {
		List<String> words = KnownKeys.words(key.name(), EntryName.INDEX + 1);
		String rest = this.known.find(words);
		EntryName entry = EntryName.in(key.name(), 1);
		// The elements must match exactly: outside environment variables, 'client.id' is
		// not 'client-id'.
		if (rest != null && KnownKeys.words(ConfigurationPropertyName.of(rest), 0).equals(words)) {
			return List.of(new Reading(key, entry, 1, rest));
		}
		return key.isChecked() ? List.of(new Reading(key, entry, 1, "")) : List.of();
	}

	/**
	 * Returns all ways to split an environment variable into an entry's name and a known
	 * key of that entry, the shortest name first.
	 */
	private List<Reading> splits(ConfiguredKey variable) {
		List<String> words = KnownKeys.words(variable.name(), EntryName.INDEX);
		List<Reading> splits = new ArrayList<>();
		for (int i = 1; i < words.size(); i++) {
			String rest = this.known.find(words.subList(i, words.size()));
			if (rest != null) {
				splits.add(new Reading(variable, EntryName.in(variable.name(), i), i, rest));
			}
		}
		return splits;
	}

	private List<Reading> ofVariable(ConfiguredKey variable, List<EntryName> entries) {
		List<Reading> found = new ArrayList<>();
		for (Reading split : splits(variable)) {
			List<EntryName> alike = entries.stream()
				.filter((name) -> name.plain().equals(split.entry.plain()))
				.toList();
			List<EntryName> exact = alike.stream()
				.filter((name) -> split.words > 1 && name.words().equals(split.entry.words()))
				.toList();
			(exact.isEmpty() ? alike : exact).forEach((name) -> found.add(split.as(name)));
		}
		return found;
	}

	private List<Reading> onlyInVariables(List<ConfiguredKey> keys, List<Reading> spelled) {
		List<EntryName> entries = spelled.stream().map(Reading::entry).distinct().toList();
		List<Reading> found = keys.stream()
			.filter((key) -> key.isVariable() && ofVariable(key, entries).isEmpty())
			.flatMap((key) -> splits(key).stream().limit(1))
			.toList();
		if (!SESSIONS.equals(this.map)) {
			return found;
		}
		// If there is a session 'plant', treat PLANT_BROKER_URL as a mistyped key of that
		// session. Reading it as the url of a session 'plant-broker' would open a second
		// durable session.
		Set<String> sessions = entries.stream().map(EntryName::plain).collect(Collectors.toSet());
		found.forEach((reading) -> sessions.add(reading.entry.plain()));
		return found.stream().filter((reading) -> !reading.beginsWith(sessions::contains)).toList();
	}

	/** Maps each spelling of an entry's name to the preferred spelling. */
	private static Map<EntryName, EntryName> merge(List<Reading> spelled, List<ConfiguredKey> byPrecedence) {
		List<ConfigurationPropertySource> sources = byPrecedence.stream()
			.map(ConfiguredKey::source)
			.distinct()
			.toList();
		Map<EntryName, List<Reading>> spellings = new LinkedHashMap<>();
		spelled.stream()
			.sorted(Comparator.comparing((Reading reading) -> reading.key.isVariable())
				.thenComparing((reading) -> !reading.rest.matches("url(\\[.*)?"))
				.thenComparing((reading) -> -sources.indexOf(reading.key.source()))
				// Sort environment variables by name, since their own order is arbitrary.
				.thenComparing((reading) -> reading.key.isVariable() ? reading.entry.plain() + reading.words : ""))
			.forEach((reading) -> spellings.computeIfAbsent(reading.entry, (name) -> new ArrayList<>()).add(reading));
		Map<EntryName, EntryName> entries = new LinkedHashMap<>();
		Map<EntryName, List<Reading>> chosen = new LinkedHashMap<>();
		spellings.forEach((spelling, readings) -> {
			EntryName entry = chosen.entrySet()
				.stream()
				.filter((other) -> areOneEntry(other.getValue(), readings))
				.map(Map.Entry::getKey)
				.findFirst()
				.orElse(spelling);
			chosen.putIfAbsent(entry, readings);
			entries.put(spelling, entry);
		});
		return entries;
	}

	private static boolean areOneEntry(List<Reading> chosen, List<Reading> others) {
		EntryName entry = chosen.get(0).entry;
		Reading other = others.get(0);
		if (!entry.plain().equals(other.entry.plain())) {
			return false;
		}
		if (other.key.isVariable() || entry.text().equals(other.entry.text())) {
			return true;
		}
		// Names such as 'line-1-1' and 'line-11' look the same to the binder. They are
		// two entries nevertheless if one file sets the same key for both.
		return entry.bindsLike(other.entry)
				&& chosen.stream().noneMatch((one) -> others.stream().anyMatch(one::competesWith));
	}

	private void findAmbiguities(List<EntryName> entries) {
		for (EntryName entry : entries) {
			List<String> alike = entries.stream().filter(entry::bindsLike).map(EntryName::text).sorted().toList();
			if (alike.size() > 1) {
				this.ambiguities.add(prefix() + " has the entries " + alike + ", whose names are the same to Spring "
						+ "Boot: a key of one can apply to the other, even a password. Rename one, or use one spelling");
			}
		}
		List<Reading> variables = this.readings.stream().filter((reading) -> reading.key.isVariable()).toList();
		for (Reading one : variables) {
			for (Reading other : variables) {
				if (one.key.equals(other.key) && alias(one).compareTo(alias(other)) < 0) {
					this.ambiguities.add(one.key.written() + " can mean '" + alias(one) + "' or '" + alias(other)
							+ "', and may apply to both or neither. Set the key in a file, with a placeholder for "
							+ "a variable of your own");
				}
				else if (one.competesWith(other) && one.entry.equals(other.entry)
						&& one.key.written().compareTo(other.key.written()) < 0) {
					this.ambiguities.add(one.key.written() + " and " + other.key.written() + " both set '" + alias(one)
							+ "', so one of them has no effect. Remove one");
				}
			}
		}
	}

	private String alias(Reading reading) {
		return prefix() + reading.entry + "." + reading.rest;
	}

	/** Returns the key of the map itself, such as {@code gobridge.mqtt.sessions}. */
	public String prefix() {
		return KnownKeys.ROOT + "." + this.map;
	}

	public List<EntryName> names() {
		return this.readings.stream().map(Reading::entry).distinct().toList();
	}

	/** Returns a warning, with its remedy, for each ambiguity in the configuration. */
	Set<String> ambiguities() {
		return this.ambiguities;
	}

	/**
	 * Maps each configured key to the full keys that it can mean, written with the
	 * preferred spelling of the entry's name.
	 */
	public Map<ConfiguredKey, List<String>> meanings() {
		return this.readings.stream()
			.filter((reading) -> !reading.rest.isEmpty())
			.collect(Collectors.groupingBy(Reading::key, HashMap::new,
					Collectors.mapping(this::alias, Collectors.toList())));
	}

	/**
	 * Returns an alias for each key that the binder would not find under its entry's
	 * preferred spelling. If one key of an entry needs an alias, the entry's other keys
	 * in the same source get aliases too. The binder reads a list from a single source,
	 * so all elements of a list must move to the alias source together.
	 */
	public Map<ConfiguredKey, String> aliases() {
		List<EntryName> entries = names();
		// Skip entries whose names the binder cannot tell apart: an alias for one entry
		// would apply to the other too.
		Set<EntryName> respelled = this.readings.stream()
			.filter(Reading::isRespelled)
			.map(Reading::entry)
			.distinct()
			.filter((entry) -> entries.stream().filter(entry::bindsLike).count() == 1)
			.collect(Collectors.toSet());
		Set<ConfigurationPropertySource> sources = this.readings.stream()
			.filter(Reading::isRespelled)
			.map((reading) -> reading.key.source())
			.collect(Collectors.toSet());
		Map<ConfiguredKey, List<String>> meanings = meanings();
		Map<ConfiguredKey, String> aliases = new LinkedHashMap<>();
		this.readings.stream()
			.filter((reading) -> respelled.contains(reading.entry) && sources.contains(reading.key.source())
					&& meanings.getOrDefault(reading.key, List.of()).size() == 1)
			.sorted(Comparator.comparing((reading) -> reading.key.written()))
			.forEach((reading) -> aliases.put(reading.key, alias(reading)));
		return aliases;
	}

	/**
	 * One interpretation of a configured key, as the name of an entry followed by a key
	 * within that entry.
	 *
	 * @param key the whole key
	 * @param entry the entry
	 * @param words how many elements of the key name the entry
	 * @param rest the key within the entry, empty if there is no such key
	 */
	private record Reading(ConfiguredKey key, EntryName entry, int words, String rest) {

		Reading as(EntryName other) {
			return new Reading(this.key, other, this.words, this.rest);
		}

		boolean beginsWith(Predicate<String> shorterName) {
			for (int i = 1; i < this.words; i++) {
				if (shorterName.test(EntryName.in(this.key.name(), i).plain())) {
					return true;
				}
			}
			return false;
		}

		boolean competesWith(Reading other) {
			return this.key.source() == other.key.source() && !this.rest.isEmpty() && this.rest.equals(other.rest);
		}

		boolean isRespelled() {
			EntryName written = EntryName.in(this.key.name(), this.words);
			return this.key.isVariable() ? this.words > 1 || !written.equals(this.entry)
					: !written.bindsLike(this.entry);
		}

	}

}
