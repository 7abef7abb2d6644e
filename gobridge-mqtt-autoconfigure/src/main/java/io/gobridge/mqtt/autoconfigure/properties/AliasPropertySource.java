package io.gobridge.mqtt.autoconfigure.properties;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Offers keys of another source under the name of the map entry that they belong to,
 * where the binder would not find them itself. It stands directly before that source, so
 * precedence is unchanged.
 *
 * @see MapEntries
 */
public final class AliasPropertySource extends EnumerablePropertySource<Map<String, ConfiguredKey>>
		implements OriginLookup<String> {

	private AliasPropertySource(String original, Map<String, ConfiguredKey> aliases) {
		super("mqttAliases[" + original + "]", aliases);
	}

	/** Adds the sources that an environment needs, in place of earlier ones. */
	public static void attach(Environment environment, List<MapEntries> maps) {
		MutablePropertySources sources = ((ConfigurableEnvironment) environment).getPropertySources();
		sources.stream().filter(AliasPropertySource.class::isInstance).forEach((old) -> sources.remove(old.getName()));
		Map<String, Map<String, ConfiguredKey>> bySource = new LinkedHashMap<>();
		maps.forEach((map) -> map.aliases().forEach((key, alias) -> {
			if (key.source().getUnderlyingSource() instanceof PropertySource<?> source
					&& sources.contains(source.getName())) {
				bySource.computeIfAbsent(source.getName(), (name) -> new LinkedHashMap<>()).putIfAbsent(alias, key);
			}
		}));
		bySource.forEach((name, aliases) -> sources.addBefore(name, new AliasPropertySource(name, aliases)));
	}

	@Override
	public String[] getPropertyNames() {
		return this.source.keySet().toArray(String[]::new);
	}

	@Override
	public @Nullable Object getProperty(String name) {
		ConfigurationProperty property = original(name);
		return (property != null) ? property.getValue() : null;
	}

	@Override
	public @Nullable Origin getOrigin(String name) {
		return Origin.from(original(name));
	}

	private @Nullable ConfigurationProperty original(String alias) {
		ConfiguredKey key = this.source.get(alias);
		return (key != null) ? key.source().getConfigurationProperty(key.name()) : null;
	}

}
