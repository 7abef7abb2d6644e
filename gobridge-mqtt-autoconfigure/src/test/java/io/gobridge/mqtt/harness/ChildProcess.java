package io.gobridge.mqtt.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.OS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A process of its own that runs a main class of the tests and tells on its standard
 * output how far it has come.
 */
public final class ChildProcess implements AutoCloseable {

	private static final Duration PATIENCE = Duration.ofMinutes(3);

	private final Process process;

	private final BufferedReader output;

	private final Path log;

	ChildProcess(Process process, Path log) {
		this.log = log;
		this.process = process;
		this.output = new BufferedReader(process.inputReader(StandardCharsets.UTF_8));
	}

	/**
	 * Starts a process.
	 * @param prefix what the command begins with, such as a shell that sets limits
	 * @param classPath the class path
	 * @param main the main class
	 * @param arguments its arguments
	 * @return the process
	 */
	public static ChildProcess start(List<String> prefix, String classPath, Class<?> main, String... arguments) {
		return start(prefix, List.of("-Xmx128m", "-XX:-UsePerfData", "-cp", classPath), ProcessBuilder.Redirect.INHERIT,
				main, arguments);
	}

	/**
	 * Starts a process.
	 * @param prefix what the command begins with
	 * @param options options of the virtual machine, with its class path
	 * @param errors where its standard error goes
	 * @param main the main class
	 * @param arguments its arguments
	 * @return the process
	 */
	public static ChildProcess start(List<String> prefix, List<String> options, ProcessBuilder.Redirect errors,
			Class<?> main, String... arguments) {
		List<String> command = new ArrayList<>(prefix);
		command.addAll(command(options, main.getName()));
		command.addAll(List.of(arguments));
		try {
			return new ChildProcess(new ProcessBuilder(command).redirectError(errors).start(), null);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Returns the command for a virtual machine that starts quickly.
	 * @param options its options, with its class path
	 * @param main the name of the main class
	 * @return the command, to which arguments may be added
	 */
	public static List<String> command(List<String> options, String main) {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.add("-XX:TieredStopAtLevel=1");
		command.addAll(OS.WINDOWS.isCurrentOs() ? List.of("@" + argumentFile(options)) : options);
		command.add(main);
		return command;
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

	/**
	 * Starts a process with the class path of this one.
	 * @param main the main class
	 * @param arguments its arguments
	 * @return the process
	 */
	public static ChildProcess start(Class<?> main, String... arguments) {
		return start(List.of(), System.getProperty("java.class.path"), main, arguments);
	}

	/**
	 * Returns the process identifier.
	 * @return the process identifier
	 */
	public long pid() {
		return this.process.pid();
	}

	/**
	 * Use this rather than a lookup of {@link #pid()}, which the system reuses.
	 * @return whether the process is running
	 */
	public boolean isAlive() {
		return this.process.isAlive();
	}

	/**
	 * Reads what the process said next.
	 * @return the line, or {@code null} when it has ended
	 */
	public @Nullable String line() {
		try {
			return this.output.readLine();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Sends a line to the process.
	 * @param line the line
	 */
	public void say(String line) {
		try {
			this.process.outputWriter().write(line + "\n");
			this.process.outputWriter().flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Sends a line and returns the next. Fails if the process ends or does not answer.
	 */
	public synchronized String ask(String question) {
		say(question);
		FutureTask<String> reading = new FutureTask<>(this::line);
		new Thread(reading, "child-answer").start();
		try {
			String answer = reading.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
			assertThat(answer).as("the answer of %s to '%s'", this, question).isNotNull();
			return answer;
		}
		catch (TimeoutException | ExecutionException ex) {
			throw new IllegalStateException(
					"No answer of %s to '%s'%n%s".formatted(this, question, isAlive() ? threads() : ""), ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	/** Repeats a question until the answer contains the text. */
	public ChildProcess awaitAnswer(String question, String text) {
		await(question + " of " + this).atMost(PATIENCE).until(() -> ask(question), (answer) -> answer.contains(text));
		return this;
	}

	/** Returns the lines of the file that {@link ChildJvm#log} has named. */
	public List<String> log() {
		try {
			return Files.readAllLines(this.log, StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	public String threads() {
		return Commands.run(ChildJvm.tool("jcmd"), Long.toString(pid()), "Thread.print");
	}

	public void freeze() {
		Commands.signal("STOP", pid());
	}

	public void wake() {
		Commands.signal("CONT", pid());
	}

	/** Begins an orderly stop. */
	public void terminate() {
		this.process.toHandle().destroy();
	}

	/** Returns the exit code. */
	public int awaitExit() {
		await("the exit of " + this).atMost(PATIENCE).until(() -> !isAlive());
		return this.process.exitValue();
	}

	@Override
	public String toString() {
		return (this.log != null) ? this.log.toString() : "process " + pid();
	}

	/** SIGKILL. */
	public void kill() {
		// Not through the process, which would throw away what it has said.
		this.process.toHandle().destroyForcibly();
		this.process.onExit().join();
	}

	/**
	 * Reads what the process had said before it was killed.
	 * @return the last complete line
	 */
	public @Nullable String lastLine() {
		String last = null;
		String line = line();
		while (line != null) {
			last = line;
			line = line();
		}
		return last;
	}

	@Override
	public void close() {
		kill();
	}

}
