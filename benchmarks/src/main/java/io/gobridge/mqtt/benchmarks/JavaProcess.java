package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A child JVM of the Kafka benchmark, whose progress is read from its log file.
 */
final class JavaProcess implements AutoCloseable {

	private final Process process;

	private final Path log;

	JavaProcess(Path log, List<String> jvmArguments, List<String> program) throws IOException {
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(jvmArguments);
		command.addAll(program);
		this.log = log;
		this.process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
	}

	/** The arguments of {@code java} that run a class on this JVM's class path. */
	static List<String> mainClass(String name, String... arguments) {
		List<String> program = new ArrayList<>(List.of("-cp", System.getProperty("java.class.path"), name));
		program.addAll(List.of(arguments));
		return program;
	}

	static int freePort() throws IOException {
		try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			return free.getLocalPort();
		}
	}

	void awaitLog(String text) throws Exception {
		Await.until("'" + text + "' in " + this.log, () -> {
			boolean ended = !this.process.isAlive();
			boolean found = Files.readString(this.log).contains(text);
			if (ended && !found) {
				throw new IllegalStateException("The process has ended; see " + this.log);
			}
			return found;
		});
	}

	void awaitSuccess() {
		if (this.process.onExit().join().exitValue() != 0) {
			throw new IllegalStateException("The process has failed; see " + this.log);
		}
	}

	ProcessHandle handle() {
		return this.process.toHandle();
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
