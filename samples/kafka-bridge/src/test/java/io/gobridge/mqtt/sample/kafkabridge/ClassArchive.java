package io.gobridge.mqtt.sample.kafkabridge;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A class-data archive, which lets child JVMs start faster. The first children list the
 * classes that they load, and later children get an archive of those.
 */
final class ClassArchive {

	private static final Path FILE = Path.of("target/class-archive/classes.jsa").toAbsolutePath();

	private static final List<Path> LISTS = new CopyOnWriteArrayList<>();

	private static final AtomicBoolean BEGUN = new AtomicBoolean();

	/** The dump has one thread, which competes with all running children. */
	private static final Duration PATIENCE = Duration.ofMinutes(30);

	private static volatile boolean ready;

	private ClassArchive() {
	}

	/** Returns the class path and the archive's option for the JVM with this log. */
	static List<String> options(Path log) throws IOException {
		// An archive holds only classes from jars, which must begin the class path.
		List<String> options = new ArrayList<>(List.of("-cp", classPath(true) + File.pathSeparator + classPath(false)));
		if (ready) {
			options.add("-XX:SharedArchiveFile=" + FILE);
		}
		else if (!BEGUN.get()) {
			Path list = Files.createTempFile(log.getParent(), "classes", ".txt");
			LISTS.add(list);
			options.add("-XX:DumpLoadedClassList=" + list);
		}
		return options;
	}

	/** Archives the classes that children have loaded so far. Later calls do nothing. */
	static void create() throws IOException {
		if (BEGUN.getAndSet(true)) {
			return;
		}
		Set<String> classes = new LinkedHashSet<>();
		for (Path list : LISTS) {
			String text = Files.readString(list);
			// The last line may be incomplete. Newer JDKs add IDs, which differ by list.
			text.substring(0, text.lastIndexOf('\n') + 1)
				.lines()
				.forEach((line) -> classes.add(line.split(" id: ")[0]));
		}
		Path all = Files.write(Files.createDirectories(FILE.getParent()).resolve("classes.txt"), classes);
		new Child(FILE.resolveSibling("dump.log"), List.of(Child.JAVA, "-Xshare:dump", "-Xmx512m", "-XX:+UseSerialGC",
				"-XX:SharedClassListFile=" + all, "-XX:SharedArchiveFile=" + FILE, "-cp", classPath(true)))
			.awaitSuccess(PATIENCE);
		ready = true;
	}

	private static String classPath(boolean jars) {
		return String.join(File.pathSeparator,
				Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
					.filter((entry) -> entry.endsWith(".jar") == jars)
					.toList());
	}

}
