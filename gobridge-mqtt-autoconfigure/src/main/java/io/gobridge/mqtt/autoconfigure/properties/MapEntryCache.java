package io.gobridge.mqtt.autoconfigure.properties;

import java.util.List;

import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Keeps the {@link MapEntries} of one application context until its keys change, as they
 * do when a property source is added late or refreshed.
 */
public final class MapEntryCache {

	private static final String BEAN_NAME = "mqttMapEntryCache";

	private List<ConfiguredKey> keys = List.of();

	private List<MapEntries> maps = List.of();

	private MapEntryCache() {
	}

	/**
	 * Returns the context's cache, and registers it as a singleton on first use, since
	 * conditions need it before any bean is created.
	 */
	public static MapEntryCache of(SingletonBeanRegistry beanFactory) {
		if (beanFactory.getSingleton(BEAN_NAME) instanceof MapEntryCache cache) {
			return cache;
		}
		MapEntryCache cache = new MapEntryCache();
		beanFactory.registerSingleton(BEAN_NAME, cache);
		return cache;
	}

	/** The entries of each map that has keys. */
	public synchronized List<MapEntries> get(Iterable<ConfigurationPropertySource> sources) {
		List<ConfiguredKey> current = ConfiguredKey.below(KnownKeys.ROOT, sources);
		if (!current.equals(this.keys)) {
			this.maps = MapEntries.of(current);
			this.keys = current;
		}
		return this.maps;
	}

}
