package io.gobridge.mqtt.autoconfigure.properties;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MapEntryCache}.
 */
class MapEntryCacheTests {

	private static final String QOS = "gobridge.mqtt.routes.power.qos";

	private final DefaultListableBeanFactory beanFactory = new DefaultListableBeanFactory();

	private final Map<String, Object> file = new HashMap<>(Map.of(QOS, "1"));

	private final MutablePropertySources sources = new MutablePropertySources();

	@BeforeEach
	void addFile() {
		this.sources.addLast(new MapPropertySource("file", this.file));
	}

	@Test
	void oneComputationServesTheWholeStart() {
		TestApplication.runner()
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.auto-startup=false", QOS + "=1")
			.withInitializer((context) -> context.getBeanFactory()
				.registerSingleton("early",
						MapEntryCache.of(context.getBeanFactory())
							.get(ConfigurationPropertySources.get(context.getEnvironment()))))
			.run((context) -> assertThat(MapEntryCache.of(context.getBeanFactory())
				.get(ConfigurationPropertySources.get(context.getEnvironment()))).hasSize(1)
				.isSameAs(context.getBean("early")));
	}

	@Test
	void anAddedKeyIsSeen() {
		assertThat(MapEntries.names(maps(), "routes")).map(EntryName::text).containsExactly("power");
		this.file.put("gobridge.mqtt.routes.gas.qos", "2");
		assertThat(MapEntries.names(maps(), "routes")).map(EntryName::text).containsExactlyInAnyOrder("power", "gas");
	}

	@Test
	void aReplacedSourceWithTheSameKeysIsSeen() {
		assertThat(maps().get(0).meanings().keySet()).map(ConfiguredKey::value).containsExactly("1");
		this.sources.replace("file", new MapPropertySource("file", Map.of(QOS, "2")));
		assertThat(maps().get(0).meanings().keySet()).map(ConfiguredKey::value).containsExactly("2");
	}

	private List<MapEntries> maps() {
		return MapEntryCache.of(this.beanFactory).get(ConfigurationPropertySources.from(this.sources));
	}

}
