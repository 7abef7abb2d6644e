package io.gobridge.mqtt.autoconfigure;

import java.io.IOException;
import java.util.Properties;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Logs which build of the starter is running. The version number is not enough, since
 * several releases share it.
 * <p>
 * Maven writes the version, commit and date into a resource. A build from a source
 * archive has no commit, and an IDE's build may leave out the resource or keep its
 * placeholders.
 */
final class StarterBuild {

	private static final Logger logger = LoggerFactory.getLogger(StarterBuild.class);

	/**
	 * The resource with the build's details. It is not named git.properties or
	 * build-info.properties, since those files belong to the application.
	 */
	private static final String RESOURCE = "io/gobridge/mqtt/autoconfigure/build.properties";

	private static final int SHORT_COMMIT = 8;

	private StarterBuild() {
	}

	static void log() {
		logger.info("Running {}", describe(new ClassPathResource(RESOURCE, StarterBuild.class.getClassLoader())));
	}

	static String describe(Resource resource) {
		Properties build = read(resource);
		String version = value(build, "version");
		String commit = value(build, "commit");
		String date = value(build, "date");
		if (version == null) {
			return "an unknown build of GoBridge MQTT";
		}
		if (commit == null || date == null) {
			return "GoBridge MQTT " + version;
		}
		return "GoBridge MQTT %s, commit %s of %s".formatted(version,
				commit.substring(0, Math.min(commit.length(), SHORT_COMMIT)), date);
	}

	private static Properties read(Resource resource) {
		try {
			return PropertiesLoaderUtils.loadProperties(resource);
		}
		catch (IOException ex) {
			return new Properties();
		}
	}

	private static @Nullable String value(Properties build, String key) {
		String value = build.getProperty(key, "");
		return (value.isEmpty() || value.startsWith("${")) ? null : value;
	}

	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(RESOURCE);
		}

	}

}
