package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.sample.kafkabridge.KafkaBridgeApplication;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Runs each worker as a further process of this jar, and replaces one that has ended.
 */
@Component
@Profile("demo")
class WorkerProcesses implements SmartLifecycle {

	private static final Log logger = LogFactory.getLog(WorkerProcesses.class);

	/**
	 * The delay before an ended worker is replaced, long enough to see the other workers
	 * take over.
	 */
	private static final int RESTART_SECONDS = 20;

	private final Map<String, Process> processes = new ConcurrentHashMap<>();

	/**
	 * The workers' connection settings. They are environment variables, since other users
	 * could read the secret database name on the command line.
	 */
	private final Map<String, String> environment;

	private final int count;

	private volatile boolean running;

	WorkerProcesses(KafkaConnectionDetails kafka, JdbcConnectionDetails database, @Value("${bridge.to}") String topic,
			@Value("${demo.workers}") int count) {
		this.environment = Map.of("SPRING_KAFKA_BOOTSTRAPSERVERS", String.join(",", kafka.getBootstrapServers()),
				"SPRING_DATASOURCE_URL", database.getJdbcUrl(), "SPRING_DATASOURCE_USERNAME",
				Objects.toString(database.getUsername(), ""), "BRIDGE_TO", topic);
		this.count = count;
	}

	@Override
	public synchronized void start() {
		this.running = true;
		for (int number = 1; number <= this.count; number++) {
			launch("worker-" + number);
		}
	}

	private synchronized void launch(String name) {
		if (!this.running) {
			return;
		}
		ProcessBuilder builder = new ProcessBuilder(command(name)).redirectErrorStream(true);
		builder.environment().putAll(this.environment);
		try {
			Process process = builder.start();
			this.processes.put(name, process);
			logger.info(name + " is process " + process.pid());
			Thread watcher = new Thread(() -> watch(name, process), name);
			watcher.setDaemon(true);
			watcher.start();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(name + " cannot be started", ex);
		}
	}

	private static List<String> command(String name) {
		String classPath = System.getProperty("java.class.path");
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
		command.addAll(classPath.contains(File.pathSeparator)
				? List.of("-cp", classPath, KafkaBridgeApplication.class.getName()) : List.of("-jar", classPath));
		command.addAll(List.of("--spring.profiles.active=worker", "--worker.name=" + name,
				"--demo.pid=" + ProcessHandle.current().pid(), "--spring.main.banner-mode=off",
				"--logging.level.root=warn", "--logging.pattern.console=%p %m%n"));
		return command;
	}

	private void watch(String name, Process process) {
		try {
			process.inputReader().lines().forEach((line) -> logger.info(name + ": " + line));
		}
		catch (UncheckedIOException ex) {
			logger.debug("The kill of " + name + " has closed its output", ex);
		}
		logger.info(name + " has ended with exit code " + process.onExit().join().exitValue());
		// Not on the common pool: stop() holds the lock, and needs that pool for
		// onExit().
		CompletableFuture.delayedExecutor(RESTART_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
			.execute(() -> launch(name));
	}

	/**
	 * Kills the workers. They need no graceful shutdown, since their Kafka and database
	 * end with this process.
	 */
	@Override
	public synchronized void stop() {
		this.running = false;
		this.processes.values().forEach((process) -> process.destroyForcibly().onExit().join());
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

}
