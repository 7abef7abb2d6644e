package io.gobridge.mqtt.application.replicas;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The class paths with which a {@link Machine} runs this build or a release. */
public final class ClassPaths {

	public static final String BUILD = System.getProperty("java.class.path");

	private static final String ENGINE = "io/gobridge/mqtt/engine/SessionEngine.class";

	private ClassPaths() {
	}

	/**
	 * Returns this build's class path, with the engine replaced by the release that
	 * {@code -Dtest.release} names. The jar must be in {@code target/releases}, named as
	 * the release.
	 */
	public static String ofRelease() {
		Path release = Path.of("target", "releases", System.getProperty("test.release") + ".jar").toAbsolutePath();
		assertThat(release).exists();
		List<String> entries = List.of(BUILD.split(File.pathSeparator));
		List<String> others = entries.stream().filter((entry) -> !Files.exists(Path.of(entry, ENGINE))).toList();
		assertThat(others).as("the class path without this build's engine").hasSize(entries.size() - 1);
		return Stream.concat(others.stream(), Stream.of(release.toString()))
			.collect(Collectors.joining(File.pathSeparator));
	}

}
