package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.harness.ChildJvm;

import static org.assertj.core.api.Assertions.assertThat;

/** The engine that a child process runs. */
public enum EngineVersion {

	BUILD,

	/** The jar in {@code target/releases} that {@code -Dtest.release} names. */
	RELEASE;

	/** Returns the release if one is named, and otherwise this build. */
	public static EngineVersion chosen() {
		return (System.getProperty("test.release") != null) ? RELEASE : BUILD;
	}

	public ChildJvm jvm() {
		ChildJvm jvm = new ChildJvm().patience(EventSize.PATIENCE);
		return (this == BUILD) ? jvm : jvm.classPath(EngineVersion::replaceEngine);
	}

	private static void replaceEngine(List<String> classPath) {
		Path release = Path.of("target", "releases", System.getProperty("test.release") + ".jar").toAbsolutePath();
		assertThat(release).exists();
		assertThat(classPath.removeIf(EngineVersion::hasEngine)).as("this build's engine was removed").isTrue();
		classPath.add(release.toString());
	}

	private static boolean hasEngine(String entry) {
		try (URLClassLoader loader = new URLClassLoader(new URL[] { Path.of(entry).toUri().toURL() })) {
			return loader.findResource("io/gobridge/mqtt/engine/SessionEngine.class") != null;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
