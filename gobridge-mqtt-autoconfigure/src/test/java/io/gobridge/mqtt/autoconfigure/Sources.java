package io.gobridge.mqtt.autoconfigure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.harness.TestApplication;

import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * Builds the property sources of an application for tests: environment variables, system
 * properties and files.
 */
final class Sources {

	private Sources() {
	}

	/**
	 * An application with these sources, the highest precedence first. It does not
	 * connect, since only its configuration is of interest.
	 */
	static ApplicationContextRunner application(PropertySource<?>... sources) {
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.auto-startup=false")
			.withInitializer((context) -> {
				MutablePropertySources all = context.getEnvironment().getPropertySources();
				List.of(sources).forEach(all::addLast);
			});
	}

	/**
	 * Returns environment variables, each given as {@code NAME=value} without the prefix
	 * {@code GOBRIDGE_MQTT_}.
	 */
	static PropertySource<?> variables(String... variables) {
		return new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				pairs("GOBRIDGE_MQTT_", variables));
	}

	static PropertySource<?> systemProperties(String... properties) {
		return new MapPropertySource(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, pairs("", properties));
	}

	/**
	 * Imitates a properties file. Each property is given as {@code key=value} without the
	 * prefix {@code gobridge.mqtt.}.
	 */
	static PropertySource<?> file(String name, String... properties) {
		return new MapPropertySource(name, pairs("gobridge.mqtt.", properties));
	}

	static PropertySource<?> yaml(String text) {
		try {
			return new YamlPropertySourceLoader()
				.load("application.yaml", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
				.get(0);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static Map<String, Object> pairs(String prefix, String... pairs) {
		Map<String, Object> map = new LinkedHashMap<>();
		for (String pair : pairs) {
			String[] parts = pair.split("=", 2);
			map.put(prefix + parts[0], parts[1]);
		}
		return map;
	}

}
