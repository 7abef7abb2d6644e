package io.gobridge.mqtt.sample.telemetry;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Programs that are installed on this machine, or not.
 */
final class Program {

	private Program() {
	}

	static @Nullable Path find(String name) {
		String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
		return Stream
			.concat(Arrays.stream(path.split(File.pathSeparator)),
					Stream.of("/usr/bin", "/usr/sbin", "/usr/lib/chromium"))
			.map((folder) -> Path.of(folder, name))
			.filter(Files::isExecutable)
			.findFirst()
			.orElse(null);
	}

	static String command(String name) {
		return Objects.requireNonNull(find(name), () -> name + " is not installed").toString();
	}

}
