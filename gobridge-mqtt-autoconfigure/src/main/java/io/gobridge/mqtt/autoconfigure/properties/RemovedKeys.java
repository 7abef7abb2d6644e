package io.gobridge.mqtt.autoconfigure.properties;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.json.BasicJsonParser;
import org.springframework.core.io.UrlResource;
import org.springframework.util.function.SingletonSupplier;

/**
 * The properties that the configuration metadata lists as removed, which is a deprecation
 * of the level {@code error}. An application that still sets one gets a warning, where an
 * unknown property would fail its start.
 */
public final class RemovedKeys {

	private static final String METADATA = "META-INF/additional-spring-configuration-metadata.json";

	private static final int ROOT_LENGTH = KnownKeys.ROOT.getNumberOfElements();

	/** The reason for each removal, by the letters of the key below the root. */
	private static final SingletonSupplier<Map<String, String>> REASONS = SingletonSupplier.of(RemovedKeys::read);

	private RemovedKeys() {
	}

	/**
	 * Returns why a key was removed, or {@code null} if it was not. The key of a session
	 * is also found under {@code sessions.<name>}, and one under {@code route} also under
	 * {@code routes.<id>}.
	 */
	public static @Nullable String reason(ConfiguredKey key) {
		return reason(key.name(), key.isVariable());
	}

	static @Nullable String reason(ConfigurationPropertyName name, boolean variable) {
		List<String> words = KnownKeys.words(name, ROOT_LENGTH);
		// Reading the metadata of all libraries would slow down every start.
		if (KnownKeys.of(MqttProperties.class).find(words) != null) {
			return null;
		}
		String reason = REASONS.obtain().get(String.join("", words));
		boolean ofRoute = words.indexOf("routes") == 0;
		if (ofRoute || words.indexOf(MapEntries.SESSIONS) == 0) {
			// In an environment variable, the entry's name may have several words.
			for (int from = 2; reason == null && from < words.size() && (variable || from == 2); from++) {
				reason = REASONS.obtain()
					.get((ofRoute ? "route" : "") + String.join("", words.subList(from, words.size())));
			}
		}
		return reason;
	}

	/** Returns the warning for a removed key, as the application has written it. */
	public static String warning(String written, String reason) {
		return "The property " + written + " was removed, and has no effect. " + reason + " Remove the property";
	}

	private static Map<String, String> read() {
		Map<String, String> reasons = new HashMap<>();
		try {
			// Other libraries have files of the same name.
			for (URL file : Collections.list(RemovedKeys.class.getClassLoader().getResources(METADATA))) {
				String json = new UrlResource(file).getContentAsString(StandardCharsets.UTF_8);
				// Jackson is optional, so use Spring Boot's own parser. It misreads a
				// list
				// whose elements are indented.
				if (json.contains("\"" + KnownKeys.ROOT + ".")
						&& new BasicJsonParser().parseMap(json.replaceAll("\\R\\s*", ""))
							.get("properties") instanceof List<?> properties) {
					properties.forEach((property) -> addIfRemoved(property, reasons));
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return reasons;
	}

	private static void addIfRemoved(Object entry, Map<String, String> reasons) {
		if (entry instanceof Map<?, ?> property && property.get("deprecation") instanceof Map<?, ?> deprecation
				&& "error".equals(deprecation.get("level")) && deprecation.get("reason") instanceof String reason) {
			ConfigurationPropertyName name = ConfigurationPropertyName.adapt(String.valueOf(property.get("name")), '.');
			if (KnownKeys.ROOT.isAncestorOf(name)) {
				reasons.put(String.join("", KnownKeys.words(name, ROOT_LENGTH)), reason);
			}
		}
	}

	/** Keeps the metadata in a native image. */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(METADATA);
		}

	}

}
