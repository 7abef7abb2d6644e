package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

import org.awaitility.Awaitility;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A process that a test has started, and its log.
 */
final class Child {

	/** The timeout of waits. It is long, since many JVMs share few processors. */
	static final Duration PATIENCE = Duration.ofMinutes(5);

	static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

	private static final AtomicInteger NEXT_PORT = new AtomicInteger(
			ThreadLocalRandom.current().nextInt(20_000, 29_000));

	private final Process process;

	private final Path log;

	Child(Path log, List<String> command) throws IOException {
		this.log = log;
		Files.createDirectories(log.getParent());
		this.process = new ProcessBuilder(command).directory(log.getParent().toFile())
			.redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
			.start();
	}

	/** Starts a JVM with the test's class path. */
	static Child java(Path log, String mainClass, List<String> arguments) throws IOException {
		List<String> command = new ArrayList<>(
				List.of(JAVA, "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData",
						// Avoids the full collections that loading classes would trigger.
						"-XX:MetaspaceSize=128m"));
		command.addAll(ClassArchive.options(log));
		command.add(mainClass);
		command.addAll(arguments);
		return new Child(log, command);
	}

	/**
	 * Returns a free port below the ephemeral range, so that it stays free while its
	 * server is down. No port is returned twice.
	 */
	static int freePort() {
		while (true) {
			int port = NEXT_PORT.getAndIncrement();
			try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
				return socket.getLocalPort();
			}
			catch (IOException ex) {
				// The port is in use, so another is tried.
			}
		}
	}

	/** Waits for a condition, and fails at once if the process ends. */
	void await(String what, Callable<Boolean> condition) {
		Awaitility.await(what + "; see " + this.log)
			.atMost(PATIENCE)
			.pollInterval(Duration.ofMillis(250))
			.ignoreExceptionsInstanceOf(IOException.class)
			.failFast(() -> assertThat(this.process.isAlive()).withFailMessage(this::log).isTrue())
			.until(condition);
	}

	void awaitPort(int port) {
		await("port " + port, () -> {
			try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
				return socket.isConnected();
			}
		});
	}

	void awaitLog(String text) {
		await(text, () -> log().contains(text));
	}

	void awaitSuccess() {
		awaitSuccess(PATIENCE);
	}

	void awaitSuccess(Duration patience) {
		assertThat(this.process.onExit()).succeedsWithin(patience);
		assertThat(this.process.exitValue()).withFailMessage(this::log).isZero();
	}

	String log() {
		try {
			return new String(Files.readAllBytes(this.log), StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	void signal(String name) throws IOException {
		new Child(this.log, List.of("bash", "-c", "kill -" + name + " " + this.process.pid())).awaitSuccess();
	}

	/** Sends SIGTERM, and fails if the process outlasts the limit. */
	void stop(Duration limit) {
		this.process.destroy();
		assertThat(this.process.onExit()).as("the stop; see %s", this.log).succeedsWithin(limit);
	}

	void kill() {
		this.process.destroyForcibly().onExit().join();
	}

}
