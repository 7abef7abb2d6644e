package io.gobridge.mqtt.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A {@link ReadingsApplication} in a child JVM, which reads commands from its standard
 * input and writes reports to its standard output. All times are this JVM's
 * {@link System#nanoTime()} when a report arrived.
 */
final class ApplicationProcess {

	private final Process process;

	/**
	 * Completes when the JVM ends. It is requested at the launch: on an ended process,
	 * {@link Process#onExit()} waits for any thread that has since got the same id.
	 */
	private final CompletableFuture<Process> exit;

	private final Path log;

	private final CompletableFuture<Long> starting = new CompletableFuture<>();

	private final CompletableFuture<Long> started = new CompletableFuture<>();

	private final BlockingQueue<Long> answers = new LinkedBlockingQueue<>();

	/**
	 * Launches the JVM.
	 * @param alarms is filled with the time at which each alarm message was first
	 * handled, keyed by the time at which it was sent
	 */
	ApplicationProcess(String classPath, List<String> jvmArguments, List<String> properties, Path log,
			Map<Long, Long> alarms) throws IOException {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(jvmArguments);
		command.addAll(List.of("-cp", classPath, ReadingsApplication.class.getName()));
		properties.forEach((property) -> command.add("--" + property));
		this.log = log;
		this.process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
			.start();
		this.exit = this.process.onExit();
		Thread reader = new Thread(() -> readReports(alarms), "application-reports");
		reader.setDaemon(true);
		reader.start();
	}

	private void readReports(Map<Long, Long> alarms) {
		try (BufferedReader reports = this.process.inputReader()) {
			for (String line = reports.readLine(); line != null; line = reports.readLine()) {
				String[] report = line.split(" ", 2);
				switch (report[0]) {
					case "starting" -> this.starting.complete(System.nanoTime());
					case "started" -> this.started.complete(System.nanoTime());
					case "alarm" -> alarms.putIfAbsent(Long.valueOf(report[1]), System.nanoTime());
					case "answer" -> this.answers.add(Long.valueOf(report[1]));
					// Passes on the JVM's own output, such as a profiler's.
					default -> System.err.println(line);
				}
			}
		}
		catch (IOException ex) {
			// The process was killed, so there are no more reports.
		}
	}

	/** When {@code SpringApplication.run} was called. */
	long startingAt() throws Exception {
		return await(this.starting);
	}

	/** When {@code SpringApplication.run} returned. */
	long startedAt() throws Exception {
		return await(this.started);
	}

	private long await(CompletableFuture<Long> report) throws Exception {
		CompletableFuture.anyOf(report, this.exit).get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
		isAliveAnd(true);
		return report.join();
	}

	long ask(String command) throws Exception {
		this.process.outputWriter().append(command).append('\n').flush();
		Await.until("the answer to " + command, () -> isAliveAnd(!this.answers.isEmpty()));
		return this.answers.remove();
	}

	/** Returns the condition, or fails if the application has ended. */
	boolean isAliveAnd(boolean condition) {
		if (!this.process.isAlive()) {
			throw new IllegalStateException("The application has ended; see " + this.log);
		}
		return condition;
	}

	ProcessHandle handle() {
		return this.process.toHandle();
	}

	/** Reads a number from Linux's status of the process. Sizes are in KiB. */
	long status(String field) throws IOException {
		return Files.readAllLines(Path.of("/proc/" + this.process.pid() + "/status"))
			.stream()
			.filter((line) -> line.startsWith(field + ":"))
			.mapToLong((line) -> Long.parseLong(line.split("\\s+")[1]))
			.findFirst()
			.orElseThrow();
	}

	Duration cpuTime() {
		return this.process.info().totalCpuDuration().orElse(Duration.ZERO);
	}

	/** Ends the process as {@code kill -9} does. */
	void kill() {
		this.process.destroyForcibly();
		this.exit.join();
	}

	/** Closes the application context, and kills the process if that takes a minute. */
	void stop() throws IOException {
		try {
			this.process.outputWriter().close();
			this.exit.copy().completeOnTimeout(this.process, 1, TimeUnit.MINUTES).join();
		}
		finally {
			kill();
		}
	}

}
