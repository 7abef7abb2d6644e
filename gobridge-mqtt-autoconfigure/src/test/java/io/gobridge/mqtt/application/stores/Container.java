package io.gobridge.mqtt.application.stores;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.ChildJvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs a JVM with a new overlay file system as its root, as a container has it. The
 * mounts are in a namespace of that process, so they end with it. Its working directory
 * is {@code /app}. It has the volumes {@code /volume}, which outlasts it,
 * {@code /read-only} and {@code /full}.
 */
final class Container {

	private static final String SCRIPT = """
			set -e
			cd "$1"; borrowed=$2; shift 2
			mount -t tmpfs layer layer
			cd layer
			mkdir lower upper work root
			mount -t overlay -o "lowerdir=$PWD/lower,upperdir=$PWD/upper,workdir=$PWD/work" overlay root
			cd root
			for name in $borrowed; do
				if [ -L "/$name" ]; then cp -P "/$name" .
				elif [ -d "/$name" ]; then mkdir "$name"; mount --rbind "/$name" "$name"; fi
			done
			mkdir -p app tmp volume read-only full
			mount --bind ../../volume volume
			mount -t tmpfs -o ro volume read-only
			mount -t tmpfs -o size=4k volume full
			head -c 4096 /dev/zero > full/ballast
			exec chroot . sh -c 'cd /app && exec "$@"' sh "$@"
			""";

	private final List<String> prefix;

	/** Skips the test unless this user may mount an overlay file system. */
	Container(Path directory) throws IOException, InterruptedException {
		assumeTrue("root".equals(System.getProperty("user.name")) && Files.exists(Path.of("/usr/bin/unshare")),
				"needs root on Linux");
		Files.createDirectory(directory.resolve("layer"));
		Files.createDirectory(directory.resolve("volume"));
		this.prefix = List.of("/usr/bin/unshare", "--mount", "--propagation", "private", "sh", "-c", SCRIPT, "sh",
				directory.toString(), borrowedDirectories());
		List<String> trial = new ArrayList<>(this.prefix);
		trial.add("true");
		Process process = new ProcessBuilder(trial).redirectErrorStream(true).start();
		String output = process.inputReader().lines().collect(Collectors.joining(" "));
		assumeTrue(process.waitFor() == 0, () -> "cannot mount an overlay file system: " + output);
	}

	/** The top-level directories that the JVM needs of this machine. */
	private static String borrowedDirectories() {
		Stream<String> ofJava = Stream
			.concat(Stream.of(ChildJvm.tool("java")),
					Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)))
			.map((entry) -> Path.of(entry).toAbsolutePath().getName(0).toString());
		return Stream.concat(Stream.of("bin", "dev", "etc", "lib", "lib64", "proc", "usr"), ofJava)
			.distinct()
			.collect(Collectors.joining(" "));
	}

	/** Returns a JVM with the class path of a test. */
	ChildJvm test() {
		return new ChildJvm().prefix(this.prefix);
	}

	/** Returns a JVM without the libraries that give a test away. */
	ChildJvm production() {
		return test().classPath((entries) -> entries
			.removeIf((entry) -> new File(entry).getName().matches("(spring-test|junit-platform-commons)-.*\\.jar")));
	}

}
