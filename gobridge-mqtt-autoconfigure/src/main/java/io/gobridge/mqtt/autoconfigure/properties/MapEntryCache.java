package io.gobridge.mqtt.autoconfigure.properties;

import java.util.List;

import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Caches the {@link MapEntries} of one application context. They are computed again when
 * the configured keys change, for example because a property source is added late or
 * refreshed.
 */
public final class MapEntryCache {

	private static final String BEAN_NAME = "mqttMapEntryCache";

	private List<ConfiguredKey> keys = List.of();

	private List<MapEntries> maps = List.of();

	private MapEntryCache() {
	}

	/**
	 * Returns the context's cache. The cache is registered as a singleton on first use
	 * instead of being declared as a bean, since conditions need it before any bean is
	 * created.
	 */
	public static MapEntryCache of(SingletonBeanRegistry beanFactory) {
		if (beanFactory.getSingleton(BEAN_NAME) instanceof MapEntryCache cache) {
			return cache;
		}
		MapEntryCache cache = new MapEntryCache();
		beanFactory.registerSingleton(BEAN_NAME, cache);
		return cache;
	}

	/** Returns the entries of each map that has configured keys. */
	public synchronized List<MapEntries> get(Iterable<ConfigurationPropertySource> sources) {
		List<ConfiguredKey> current = ConfiguredKey.below(KnownKeys.ROOT, sources);
		if (!current.equals(this.keys)) {
			this.maps = MapEntries.of(current);
			this.keys = current;
		}
		return this.maps;
	}

}
