package io.gobridge.mqtt.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Hides the application's {@code store.path} and {@code store.import-from} from a test.
 * With the application's values, the test would consume real messages. Values that the
 * test sets itself still apply.
 */
final class StoreOverrides implements BeanFactoryPostProcessor {

	private static final String NAME = "embeddedMqttBrokerStoreOverrides";

	private final ConfigurableEnvironment environment;

	private final TestOwnedProperties test;

	private final Path folder;

	/**
	 * Inserts an empty property source for the overrides. It ranks below the test's own
	 * highest-priority sources. Those sources may still get values later, and their
	 * values must take precedence.
	 */
	StoreOverrides(ConfigurableEnvironment environment, TestOwnedProperties test, Path folder) {
		this.environment = environment;
		this.test = test;
		this.folder = folder;
		MutablePropertySources sources = environment.getPropertySources();
		sources.remove(NAME);
		PropertySource<?> first = sources.stream()
			.filter((source) -> !test.includesAll(source)
					&& !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
			.findFirst()
			.orElseThrow();
		sources.addBefore(first.getName(), new MapPropertySource(NAME, Map.of()));
	}

	/**
	 * Fills in the overrides. This runs as a post-processor so that
	 * {@code @PropertySource} files are already loaded.
	 */
	@Override
	public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
		MutablePropertySources sources = this.environment.getPropertySources();
		List<PropertySource<?>> hidden = sources.stream()
			.dropWhile((source) -> !source.getName().equals(NAME))
			.toList();
		List<ConfigurationPropertySource> ofTest = new ArrayList<>();
		for (ConfigurationPropertySource source : ConfigurationPropertySources.from(hidden)) {
			ofTest.add(source.filter((name) -> this.test.includes(source.getConfigurationProperty(name))));
		}
		Binder all = new Binder(ConfigurationPropertySources.from(hidden));
		Binder own = new Binder(ofTest);
		Map<String, Object> overrides = new LinkedHashMap<>();
		for (String prefix : TemporaryStore.prefixes(this.environment)) {
			Map.of(prefix + "path", this.folder.toString(), prefix + "import-from", "").forEach((key, harmless) -> {
				if (value(all, key) != null) {
					overrides.put(key, Objects.requireNonNullElse(value(own, key), harmless));
				}
			});
		}
		sources.replace(NAME, new MapPropertySource(NAME, overrides));
	}

	/**
	 * Returns a property's value with placeholders unresolved and a list joined by
	 * commas, or {@code null} if it is not set.
	 */
	private static @Nullable String value(Binder binder, String key) {
		ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
		String text = binder.bind(name, Bindable.of(String.class)).orElse(null);
		return (text != null) ? text
				: binder.bind(name, Bindable.listOf(String.class)).map((list) -> String.join(",", list)).orElse(null);
	}

}
