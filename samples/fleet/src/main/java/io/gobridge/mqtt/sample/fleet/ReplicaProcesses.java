package io.gobridge.mqtt.sample.fleet;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.session.MqttSession;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Does what Kubernetes would: runs each replica as a process, and replaces one that has
 * ended. The replicas' output appears in this process's log.
 */
@Component
@Profile("plant")
class ReplicaProcesses implements SmartLifecycle {

	private static final Log logger = LogFactory.getLog(ReplicaProcesses.class);

	private final SortedMap<String, Process> processes = new ConcurrentSkipListMap<>();

	/**
	 * The replicas' connection settings. They are environment variables, since other
	 * users could read a password on the command line.
	 */
	private final Map<String, String> environment;

	private final int count;

	private final Duration restartAfter;

	private volatile boolean running;

	ReplicaProcesses(MqttSession session, JdbcConnectionDetails database, @Value("${fleet.replicas}") int count,
			@Value("${fleet.restart-after}") Duration restartAfter) {
		this.environment = Map.of("GOBRIDGE_MQTT_URL", session.snapshot().broker(), "SPRING_DATASOURCE_URL",
				database.getJdbcUrl(), "SPRING_DATASOURCE_USERNAME", Objects.toString(database.getUsername(), ""),
				"SPRING_DATASOURCE_PASSWORD", Objects.toString(database.getPassword(), ""));
		this.count = count;
		this.restartAfter = restartAfter;
	}

	/** The last process of each replica, by name. */
	SortedMap<String, Process> all() {
		return Collections.unmodifiableSortedMap(this.processes);
	}

	/** Kills a replica as {@code kill -9} does, without a graceful shutdown. */
	void kill(String name) {
		Process process = Objects.requireNonNull(this.processes.get(name), name);
		process.destroyForcibly().onExit().join();
	}

	@Override
	public synchronized void start() {
		this.running = true;
		for (int number = 1; number <= this.count; number++) {
			launch("fleet-" + number);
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
			throw new UncheckedIOException("The replica " + name + " cannot be started", ex);
		}
	}

	private static List<String> command(String name) {
		String classPath = System.getProperty("java.class.path");
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
		command.addAll(classPath.contains(File.pathSeparator)
				? List.of("-cp", classPath, FleetApplication.class.getName()) : List.of("-jar", classPath));
		// The port is a command-line argument, so that it overrides a SERVER_PORT that
		// the replica inherits.
		command.addAll(List.of("--spring.profiles.active=replica", "--server.port=0", "--fleet.replica=" + name,
				"--fleet.plant-pid=" + ProcessHandle.current().pid()));
		return command;
	}

	private void watch(String name, Process process) {
		try (BufferedReader output = process.inputReader()) {
			output.lines().forEach((line) -> logger.info(name + ": " + line));
		}
		catch (IOException | UncheckedIOException ex) {
			logger.debug("The kill of " + name + " has closed its output", ex);
		}
		logger.info(name + " has ended with exit code " + process.onExit().join().exitValue());
		// Not on the common pool: stop() holds the lock, and needs that pool for
		// onExit().
		CompletableFuture
			.delayedExecutor(this.restartAfter.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
			.execute(() -> launch(name));
	}

	/**
	 * Kills the replicas. They need no graceful shutdown, since their broker and database
	 * end with this process.
	 */
	@Override
	public synchronized void stop() {
		this.running = false;
		this.processes.keySet().forEach(this::kill);
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

}
