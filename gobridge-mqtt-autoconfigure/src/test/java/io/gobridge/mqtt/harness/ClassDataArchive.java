package io.gobridge.mqtt.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/**
 * A class-data archive of the engine and the usual libraries, with which a child JVM
 * starts faster. Writing it pays off only for many children, so it needs
 * {@code -Dtest.class-data=true}. The first of Surefire's JVMs writes it before any test
 * runs, where it counts against no test's time limit.
 */
public final class ClassDataArchive implements LauncherSessionListener {

	/** Libraries that no forked application needs, by their group's directory. */
	private static final Pattern RARE = Pattern
		.compile("[/\\\\](activemq|artemis|moquette|rocksdb|xodus|bouncycastle|collections|oshi|jna"
				+ "|archunit|docker-java|kafka|mongodb|neo4j|rabbitmq|alibaba)[/\\\\][^/\\\\]+[/\\\\][^/\\\\]+[/\\\\][^/\\\\]+\\.jar$");

	private static final List<String> CLASS_PATH = List
		.of(System.getProperty("java.class.path").split(File.pathSeparator));

	private static final Path DIRECTORY = Path.of("target", "class-data").toAbsolutePath();

	private static final Path ARCHIVE = DIRECTORY.resolve("classes.jsa");

	private static final Path ENGINE = DIRECTORY.resolveSibling("classes");

	/** The JVM archives no class from a directory. */
	private static final Path ENGINE_JAR = DIRECTORY.resolve("engine.jar");

	private static volatile boolean written;

	/**
	 * Returns the tests' class path. An archive's jars must come first, and the order is
	 * the same without one, so that a test behaves alike in both cases.
	 */
	static List<String> classPath(boolean whole) {
		return Stream.concat(archivedEntries(written ? ENGINE_JAR : ENGINE).stream(),
				CLASS_PATH.stream()
					.filter((entry) -> entry.endsWith(".jar") ? whole && RARE.matcher(entry).find()
							: !Path.of(entry).equals(ENGINE)))
			.toList();
	}

	static List<String> options() {
		return written ? List.of("-XX:SharedArchiveFile=" + ARCHIVE) : List.of();
	}

	private static List<String> archivedEntries(Path engine) {
		return Stream
			.concat(Stream.of(engine.toString()),
					CLASS_PATH.stream().filter((entry) -> entry.endsWith(".jar") && !RARE.matcher(entry).find()))
			.toList();
	}

	@Override
	public void launcherSessionOpened(LauncherSession session) {
		// Maven's own JVM also opens a session, to find the tests.
		if (written || !Boolean.getBoolean("test.class-data") || !CLASS_PATH.contains(ENGINE.toString())
				|| !MosquittoBroker.available() || !PostgreSql.isInstalled()) {
			return;
		}
		try (FileChannel lock = FileChannel.open(Files.createDirectories(DIRECTORY).resolve("lock"),
				StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
			lock.lock();
			Path record = DIRECTORY.resolve("inputs");
			String inputs = inputs();
			if (!Files.exists(record) || !Files.readString(record).equals(inputs)) {
				Files.deleteIfExists(record);
				write();
				Files.writeString(record, inputs);
			}
			written = true;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Changes with the JVM, the libraries, and any file of the engine. */
	private static String inputs() throws IOException {
		try (Stream<Path> files = Files.walk(ENGINE)) {
			return Runtime.version() + " " + archivedEntries(ENGINE) + " "
					+ files.mapToLong((file) -> file.toFile().lastModified()).sum();
		}
	}

	private static void write() throws IOException {
		Path loaded = DIRECTORY.resolve("classes.txt");
		try (MosquittoBroker broker = MosquittoBroker.run();
				PostgreSql database = PostgreSql.start();
				ChildProcess training = TestApplication.of(Training.class)
					.web(WebApplicationType.SERVLET)
					.properties("spring.application.name=training", "spring.datasource.username=app",
							"spring.datasource.url=" + ((PGSimpleDataSource) database.dataSource()).getUrl())
					.mqtt("preset=replicated", "url=" + broker.url(), "jdbc.initialize-schema=always")
					.fork(new ChildJvm().options("-XX:DumpLoadedClassList=" + loaded)
						.log(DIRECTORY.resolve("training.log")))) {
			training.ask("handle a message");
			training.terminate();
			training.awaitExit();
		}
		Commands.run(ChildJvm.tool("jar"), "--create", "--no-compress", "--file", ENGINE_JAR.toString(), "-C",
				ENGINE.toString(), ".");
		Commands.run(ChildJvm.tool("java"), "-Xshare:dump", "-XX:SharedClassListFile=" + loaded,
				"-XX:SharedArchiveFile=" + ARCHIVE, "-cp",
				String.join(File.pathSeparator, archivedEntries(ENGINE_JAR)));
	}

	/** Loads the classes that a typical child needs. */
	@EnableAutoConfiguration
	static class Training implements ChildApplication.Answers {

		private final CompletableFuture<Reading> handled = new CompletableFuture<>();

		@MqttRoute(id = "readings", topic = "readings", deduplicateBy = "payload.number")
		void handle(Reading reading) {
			this.handled.complete(reading);
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			application.awaitActive().template().publish("readings", new Reading(1));
			return this.handled.join();
		}

	}

	record Reading(int number) {
	}

}
