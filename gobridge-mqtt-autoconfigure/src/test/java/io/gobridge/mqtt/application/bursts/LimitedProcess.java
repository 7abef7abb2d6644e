package io.gobridge.mqtt.application.bursts;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.ChildProcess;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

/**
 * Starts a JVM under Linux's limit of processes, {@code RLIMIT_NPROC}. That limit counts
 * all threads of a user and does not bind root, so the JVM gets a user id of its own.
 */
final class LimitedProcess {

	private final int limit;

	/** Derived from a port, since no two test JVMs get the same one. */
	private final int user = 40_000 + Ports.free();

	private final List<String> prefix;

	/** Skips the test where the limit cannot be set. */
	LimitedProcess(int limit) throws InterruptedException {
		this.limit = limit;
		this.prefix = List.of("prlimit", "--nproc=" + limit, "setpriv", "--reuid=" + this.user, "--regid=" + this.user,
				"--clear-groups");
		List<String> trial = new ArrayList<>(this.prefix);
		trial.addAll(ChildProcess.command(List.of("-XX:-UsePerfData"), "-version"));
		try {
			run(trial);
		}
		catch (IOException ex) {
			abort("A process limit needs root on Linux, util-linux, and a JDK that every user may run: "
					+ ex.getMessage());
		}
	}

	/**
	 * Starts a main class, and checks that the limit is in force. The class must first
	 * print the result of {@link #countStartableThreads()}.
	 * @param folder is given to the user, as the working and temporary directory
	 */
	ChildProcess start(Path folder, Path log, Class<?> main, String... arguments)
			throws IOException, InterruptedException {
		List<String> options = List.of("-Xmx512m", "-XX:-UsePerfData", "-Xlog:disable", "-Xlog:all=warning:stderr",
				"-Djava.io.tmpdir=" + folder, "-Dprocess-limit=" + this.limit, "-cp", copyClassPath(folder));
		run(List.of("chown", "-R", Integer.toString(this.user), folder.toString()));
		List<String> command = new ArrayList<>(List.of("env", "--chdir=" + folder));
		command.addAll(this.prefix);
		ChildProcess process = ChildProcess.start(command, options, ProcessBuilder.Redirect.appendTo(log.toFile()),
				main, arguments);
		try {
			assertThat(process.line()).as("the threads that the process can start")
				.asInt()
				.isBetween(this.limit / 2, this.limit - 1);
			return process;
		}
		catch (AssertionError ex) {
			process.close();
			throw ex;
		}
	}

	/** The user cannot read the originals, if they are in root's home directory. */
	private static String copyClassPath(Path folder) throws IOException {
		List<String> copies = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
			Path original = Path.of(entry);
			if (Files.exists(original)) {
				Path copy = folder.resolve(copies.size() + "-" + original.getFileName());
				if (!Files.exists(copy)) {
					FileSystemUtils.copyRecursively(original, copy);
				}
				copies.add(copy.toString());
			}
		}
		return String.join(File.pathSeparator, copies);
	}

	private static void run(List<String> command) throws IOException, InterruptedException {
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		if (process.waitFor() != 0) {
			throw new IOException(output);
		}
	}

	/**
	 * Runs in the child. Starts threads until one is refused, but no more than the limit,
	 * and ends them again.
	 */
	static int countStartableThreads() throws InterruptedException {
		Semaphore end = new Semaphore(0);
		List<Thread> threads = new ArrayList<>();
		try {
			while (threads.size() < Integer.getInteger("process-limit")) {
				Thread thread = new Thread(end::acquireUninterruptibly);
				thread.start();
				threads.add(thread);
			}
		}
		catch (OutOfMemoryError ex) {
			// The operating system has refused a thread.
		}
		end.release(threads.size());
		for (Thread thread : threads) {
			thread.join();
		}
		return threads.size();
	}

}
