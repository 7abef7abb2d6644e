package io.gobridge.mqtt.route;

import java.io.File;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import io.gobridge.mqtt.harness.ChildJvm;
import lombok.Data;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compiles payload classes with Lombok. That opens the compiler's packages and uses
 * Unsafe, so it gets its own JVM.
 */
final class Lombok {

	private Lombok() {
	}

	/**
	 * Compiles a file into its directory.
	 * @param jacksonVersions the versions that {@code @Jacksonized} writes annotations
	 * for
	 */
	static URLClassLoader compile(Path source, int... jacksonVersions) throws Exception {
		StringBuilder config = new StringBuilder("config.stopBubbling = true\n");
		for (int version : jacksonVersions) {
			config.append("lombok.jacksonized.jacksonVersion += ").append(version).append('\n');
		}
		Files.writeString(source.resolveSibling("lombok.config"), config);
		String libraries = classPath(KnownValues.class, Data.class, ObjectMapper.class, JsonParser.class,
				JsonProperty.class, JsonPOJOBuilder.class);
		Process javac = new ProcessBuilder(ChildJvm.tool("javac"), "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC",
				"-J--sun-misc-unsafe-memory-access=allow", "-parameters", "-cp", libraries, "-processorpath",
				classPath(Data.class), source.toString())
			.redirectErrorStream(true)
			.start();
		String output = new String(javac.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(javac.waitFor()).as("javac said: %s", output).isZero();
		return new URLClassLoader(new URL[] { source.getParent().toUri().toURL() }, Lombok.class.getClassLoader());
	}

	private static String classPath(Class<?>... members) throws URISyntaxException {
		List<String> entries = new ArrayList<>();
		for (Class<?> member : members) {
			entries.add(Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
		}
		return String.join(File.pathSeparator, entries);
	}

}
