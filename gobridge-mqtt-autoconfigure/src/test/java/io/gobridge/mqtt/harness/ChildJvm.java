package io.gobridge.mqtt.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.condition.OS;

/**
 * Describes the JVM of a {@link ChildProcess}. By default it has 256 MB of heap and the
 * tests' class path, and logs to this JVM's standard error.
 */
public final class ChildJvm {

	private final List<String> options = new ArrayList<>(
			List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:MetaspaceSize=128m",
					// Standard output is reserved for the child's answers.
					"-Xlog:disable", "-Xlog:all=warning:stderr"));

	private final Map<String, String> environment = new HashMap<>();

	private final List<String> addedClasses = new ArrayList<>();

	private List<String> prefix = List.of();

	private String collector = "Serial";

	private List<String> changedClassPath;

	private boolean wholeClassPath = true;

	private Path directory;

	private Path log;

	private Duration patience = Duration.ofMinutes(3);

	/** Takes a size such as {@code 64m}. */
	public ChildJvm heap(String size) {
		return options("-Xmx" + size);
	}

	/** Takes the name of a garbage collector, such as {@code G1}. */
	public ChildJvm collector(String collector) {
		this.collector = collector;
		return this;
	}

	public ChildJvm options(String... options) {
		this.options.addAll(List.of(options));
		return this;
	}

	/** Appends a directory to the class path, which keeps the start fast. */
	public ChildJvm addClasses(Path directory) {
		this.addedClasses.add(directory.toString());
		return this;
	}

	/** Lets the caller change the class path, at the price of a slower start. */
	public ChildJvm classPath(Consumer<List<String>> change) {
		if (this.changedClassPath == null) {
			this.changedClassPath = new ArrayList<>(
					List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
		}
		change.accept(this.changedClassPath);
		return this;
	}

	/** Leaves out brokers and other libraries that only the test's own JVM needs. */
	ChildJvm shortClassPath() {
		this.wholeClassPath = false;
		return this;
	}

	/** Sets the beginning of the command, such as a shell that sets limits. */
	public ChildJvm prefix(List<String> prefix) {
		this.prefix = prefix;
		return this;
	}

	public ChildJvm environment(Map<String, String> variables) {
		this.environment.putAll(variables);
		return this;
	}

	public ChildJvm workingDirectory(Path directory) {
		this.directory = directory;
		return this;
	}

	/** Appends the child's standard error to this file. */
	public ChildJvm log(Path log) {
		this.log = log;
		return this;
	}

	/** Sets how long the test waits for an answer or the exit, by default 3 minutes. */
	public ChildJvm patience(Duration patience) {
		this.patience = patience;
		return this;
	}

	public ChildProcess start(Class<?> main, String... arguments) {
		try {
			return new ChildProcess(builder(main.getName(), arguments).start(), this.log, this.patience);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** For a server or a tool, whose output the caller redirects. */
	public ProcessBuilder builder(String main, String... arguments) {
		List<String> options = new ArrayList<>(this.options);
		options.add("-XX:+Use" + this.collector + "GC");
		List<String> classPath = this.changedClassPath;
		if (classPath == null) {
			classPath = ClassDataArchive.classPath(this.wholeClassPath);
			// Verification finds missing classes, so only a changed class path needs it.
			options.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
			options.addAll(ClassDataArchive.options());
		}
		options.add("-cp");
		options.add(Stream.concat(classPath.stream(), this.addedClasses.stream())
			.collect(Collectors.joining(File.pathSeparator)));
		List<String> command = new ArrayList<>(this.prefix);
		command.add(tool("java"));
		command.addAll(OS.WINDOWS.isCurrentOs() ? List.of("@" + argumentFile(options)) : options);
		command.add(main);
		command.addAll(List.of(arguments));
		ProcessBuilder builder = new ProcessBuilder(command)
			.directory((this.directory != null) ? this.directory.toFile() : null)
			.redirectError((this.log != null) ? ProcessBuilder.Redirect.appendTo(this.log.toFile())
					: ProcessBuilder.Redirect.INHERIT);
		builder.environment().putAll(this.environment);
		return builder;
	}

	public static String tool(String name) {
		return Path.of(System.getProperty("java.home"), "bin", name).toString();
	}

	/** Windows limits a command to 32,767 characters, which the class path can exceed. */
	private static Path argumentFile(List<String> options) {
		try {
			Path file = Files.createTempFile("java", ".arguments");
			file.toFile().deleteOnExit();
			return Files.write(file,
					options.stream().map((option) -> '"' + option.replace("\\", "\\\\") + '"').toList(),
					Charset.forName(System.getProperty("native.encoding")));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
