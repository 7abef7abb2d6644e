package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.gobridge.mqtt.autoconfigure.properties.ConfiguredKey;
import io.gobridge.mqtt.autoconfigure.properties.EntryName;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Finds the placeholders in a configured value.
 */
final class Placeholders {

	private static final PropertyPlaceholderHelper HELPER = new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

	private Placeholders() {
	}

	/**
	 * Returns the names of a value's placeholders, including placeholders nested in
	 * defaults.
	 */
	private static List<String> in(Object value) {
		List<String> names = new ArrayList<>();
		if (value instanceof CharSequence text) {
			HELPER.replacePlaceholders(text.toString(), (name) -> {
				names.add(name);
				return null;
			});
		}
		return names;
	}

	/**
	 * Maps each placeholder that a value uses, directly or through other properties, to
	 * the property that it names. The {@code Optional} is empty if that property is not
	 * set; the placeholder may still have a default.
	 */
	static Map<String, Optional<ConfigurationProperty>> lookUp(String value,
			Iterable<ConfigurationPropertySource> sources) {
		Map<String, Optional<ConfigurationProperty>> found = new LinkedHashMap<>();
		HELPER.replacePlaceholders(value, (name) -> {
			Optional<ConfigurationProperty> property = find(name, sources);
			// Resolve each name only once, so that a cycle of placeholders ends.
			boolean first = found.putIfAbsent(name, property) == null;
			return (first && property.isPresent()) ? property.get().getValue().toString() : null;
		});
		return found;
	}

	/**
	 * Finds the property that a placeholder names. As in Spring Boot, only a name in
	 * canonical form also matches other spellings.
	 */
	private static Optional<ConfigurationProperty> find(String name, Iterable<ConfigurationPropertySource> sources) {
		ConfigurationPropertyName canonical = ConfigurationPropertyName.ofIfValid(name);
		for (ConfigurationPropertySource source : sources) {
			ConfigurationProperty property = (canonical != null) ? source.getConfigurationProperty(canonical) : null;
			if (property != null) {
				return Optional.of(property);
			}
			if (source.getUnderlyingSource() instanceof PropertySource<?> properties) {
				Object value = properties.getProperty(name);
				if (value != null) {
					return Optional.of(new ConfigurationProperty(ConfigurationPropertyName.adapt(name, '.'), value,
							PropertySourceOrigin.get(properties, name)));
				}
			}
		}
		return Optional.empty();
	}

	/**
	 * Returns the keys that no placeholder refers to. For example, the variable
	 * GOBRIDGE_MQTT_HOST is not returned if some property has the value
	 * mqtt://${GOBRIDGE_MQTT_HOST}.
	 */
	static List<ConfiguredKey> unreferenced(List<ConfiguredKey> keys, Iterable<ConfigurationPropertySource> sources) {
		Set<String> referenced = keys.isEmpty() ? Set.of() : inAll(sources);
		return keys.stream().filter((key) -> !referenced.contains(EntryName.plain(key.written()))).toList();
	}

	private static Set<String> inAll(Iterable<ConfigurationPropertySource> sources) {
		Set<String> names = new HashSet<>();
		for (ConfigurationPropertySource source : sources) {
			if (source instanceof IterableConfigurationPropertySource iterable) {
				iterable.forEach((name) -> names.addAll(in(source, name)));
			}
		}
		return names;
	}

	private static List<String> in(ConfigurationPropertySource source, ConfigurationPropertyName name) {
		try {
			ConfigurationProperty property = source.getConfigurationProperty(name);
			return (property != null) ? in(property.getValue()).stream().map(EntryName::plain).toList() : List.of();
		}
		catch (RuntimeException ex) {
			// An unreadable value that the application never uses must not fail its
			// start.
			return List.of();
		}
	}

}
