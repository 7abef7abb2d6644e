package io.gobridge.mqtt.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A process of its own that runs a main class of the tests and tells on its standard
 * output how far it has come.
 */
public final class ChildProcess implements AutoCloseable {

	private final Duration patience;

	private final Process process;

	private final BufferedReader output;

	private final Path log;

	ChildProcess(Process process, Path log, Duration patience) {
		this.patience = patience;
		this.log = log;
		this.process = process;
		this.output = new BufferedReader(process.inputReader(StandardCharsets.UTF_8));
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
			String answer = reading.get(this.patience.toSeconds(), TimeUnit.SECONDS);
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
		await(question + " of " + this).atMost(this.patience)
			.pollInterval(Duration.ofMillis(50))
			.dontCatchUncaughtExceptions()
			.until(() -> ask(question), (answer) -> answer.contains(text));
		return this;
	}

	/** Returns the lines of the file that {@link ChildJvm#log} has named. */
	public List<String> log() {
		assertThat(this.log).as("the file that was given to ChildJvm.log").isNotNull();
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
		await("the exit of " + this).atMost(this.patience).until(() -> !isAlive());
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
