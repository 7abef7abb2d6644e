package io.gobridge.mqtt.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.harness.ChildProcess;

/**
 * A process that answers one line with another.
 */
final class Child implements AutoCloseable {

	private static final int PATIENCE_SECONDS = 120;

	private final ChildProcess process;

	private Child(ChildProcess process) {
		this.process = process;
	}

	/**
	 * Starts a process and waits until it says so.
	 * @param prefix what the command begins with
	 * @param heap the size of the heap
	 * @param log what it logs is appended to this file
	 * @param main the main class
	 * @param arguments its arguments
	 */
	static Child start(List<String> prefix, String heap, Path log, Class<?> main, String... arguments) {
		Child child = new Child(ChildProcess.start(prefix,
				List.of("-Xmx" + heap, "-XX:-UsePerfData", "-Dio.netty.noUnsafe=false", "-cp",
						System.getProperty("java.class.path")),
				ProcessBuilder.Redirect.appendTo(log.toFile()), main, arguments));
		try {
			child.answer("the start");
			return child;
		}
		catch (RuntimeException ex) {
			child.close();
			throw ex;
		}
	}

	String ask(String question) {
		this.process.say(question);
		return answer(question);
	}

	private String answer(String question) {
		try {
			return CompletableFuture.supplyAsync(this::read).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
		}
		catch (TimeoutException ex) {
			throw new IllegalStateException("No answer to '" + question + "'\n" + threads(), ex);
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException("No answer to '" + question + "'", ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	private String read() {
		String line = this.process.line();
		while (line != null && !line.startsWith(Application.PROMPT)) {
			line = this.process.line();
		}
		if (line == null) {
			throw new IllegalStateException("The process has ended");
		}
		return line.substring(Application.PROMPT.length());
	}

	long pid() {
		return this.process.pid();
	}

	/**
	 * Sends a signal.
	 * @param name its name without SIG
	 */
	void signal(String name) {
		run("kill", "-" + name, Long.toString(pid()));
	}

	String threads() {
		return run(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), Long.toString(pid()),
				"Thread.print");
	}

	static String run(String... command) {
		try {
			Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
			String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
			if (process.waitFor() != 0) {
				throw new IllegalStateException(String.join(" ", command) + ": " + output);
			}
			return output;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public void close() {
		this.process.kill();
	}

}
