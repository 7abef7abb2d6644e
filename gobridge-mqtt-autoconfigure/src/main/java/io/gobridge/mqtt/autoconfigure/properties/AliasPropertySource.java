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
 * Exposes the keys of another property source under the preferred spelling of their map
 * entry's name. For example, it exposes {@code SESSIONS_PLANT_A_URL} as
 * {@code sessions.plant-a.url}. Without this alias, the binder would not find that
 * variable for the session {@code plant-a}. This source is placed directly before the
 * original source, so precedence is unchanged.
 *
 * @see MapEntries
 */
public final class AliasPropertySource extends EnumerablePropertySource<Map<String, ConfiguredKey>>
		implements OriginLookup<String> {

	private AliasPropertySource(String original, Map<String, ConfiguredKey> aliases) {
		super("mqttAliases[" + original + "]", aliases);
	}

	/**
	 * Adds the alias sources that an environment needs, replacing any that were added
	 * before.
	 */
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
