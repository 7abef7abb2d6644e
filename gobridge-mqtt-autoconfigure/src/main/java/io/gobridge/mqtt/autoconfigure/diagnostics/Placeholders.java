package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.autoconfigure.properties.ConfiguredKey;
import io.gobridge.mqtt.autoconfigure.properties.EntryName;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Finds the placeholders in a configured value.
 */
final class Placeholders {

	private static final PropertyPlaceholderHelper HELPER = new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

	private Placeholders() {
	}

	/** The names that a value refers to, those in defaults too. */
	static List<String> in(Object value) {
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
	 * The names that no source has, among those that a value refers to, directly or
	 * through other values. They may have defaults.
	 */
	static List<String> unset(String value, Iterable<ConfigurationPropertySource> sources) {
		List<String> names = new ArrayList<>();
		HELPER.replacePlaceholders(value, (name) -> {
			for (ConfigurationPropertySource source : sources) {
				Object found = (source.getUnderlyingSource() instanceof PropertySource<?> properties)
						? properties.getProperty(name) : null;
				if (found != null) {
					return found.toString();
				}
			}
			names.add(name);
			return null;
		});
		return names;
	}

	/** Leaves out the keys that a value refers to, as in mqtt://${GOBRIDGE_MQTT_HOST}. */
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
