package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A key that a property source has.
 *
 * @param source the source
 * @param name the key as Spring Boot reads it
 * @param written the key as it is written in the source
 */
public record ConfiguredKey(ConfigurationPropertySource source, ConfigurationPropertyName name, String written) {

	/**
	 * Returns the keys below a prefix, beginning with the source that has the highest
	 * precedence.
	 */
	public static List<ConfiguredKey> below(ConfigurationPropertyName prefix,
			Iterable<ConfigurationPropertySource> sources) {
		return matching(prefix::isAncestorOf, sources);
	}

	/** Returns the keys whose names pass a test, in the same order as {@link #below}. */
	public static List<ConfiguredKey> matching(Predicate<ConfigurationPropertyName> test,
			Iterable<ConfigurationPropertySource> sources) {
		List<ConfiguredKey> keys = new ArrayList<>();
		for (ConfigurationPropertySource source : sources) {
			if (source instanceof IterableConfigurationPropertySource names
					&& !(source.getUnderlyingSource() instanceof AliasPropertySource)) {
				for (ConfigurationPropertyName name : names.filter(test)) {
					ConfigurationProperty property = source.getConfigurationProperty(name);
					if (property != null) {
						keys.add(new ConfiguredKey(source, name,
								(property.getOrigin() instanceof PropertySourceOrigin origin) ? origin.getPropertyName()
										: name.toString()));
					}
				}
			}
		}
		return keys;
	}

	/** Returns the key's value, with placeholders unresolved. */
	public Object value() {
		ConfigurationProperty property = this.source.getConfigurationProperty(this.name);
		return (property != null) ? property.getValue() : "";
	}

	/**
	 * Whether the key is an environment variable, in which an underscore may stand for a
	 * dot or a dash.
	 */
	public boolean isVariable() {
		return this.source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
				&& !this.written.contains(".");
	}

	/** Whether Spring Boot refuses unknown keys from this key's source. */
	public boolean isChecked() {
		return new UnboundElementsSourceFilter().apply(this.source);
	}

	/**
	 * Compares the underlying property sources instead of their adapters, since each
	 * binder wraps the same source in a new adapter.
	 */
	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ConfiguredKey key
				&& this.source.getUnderlyingSource() == key.source.getUnderlyingSource() && this.name.equals(key.name)
				&& this.written.equals(key.written);
	}

	@Override
	public int hashCode() {
		return this.written.hashCode();
	}

}
