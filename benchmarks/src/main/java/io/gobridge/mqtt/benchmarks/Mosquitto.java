package io.gobridge.mqtt.benchmarks;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The installed Mosquitto in a process of its own, on a free port of the loopback
 * address.
 */
final class Mosquitto implements AutoCloseable {

	private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

	private final Path configuration;

	private final Process process;

	private final int port;

	private Mosquitto(Path configuration, Process process, int port) {
		this.configuration = configuration;
		this.process = process;
		this.port = port;
	}

	/** Starts a broker that keeps as many messages as come, without Nagle's algorithm. */
	static Mosquitto start() throws Exception {
		return start(List.of("max_queued_messages 0", "set_tcp_nodelay true", "log_dest none"),
				ProcessBuilder.Redirect.DISCARD);
	}

	/** Starts a broker that has its defaults, apart from the given settings. */
	static Mosquitto start(List<String> settings, ProcessBuilder.Redirect log) throws Exception {
		int port = JavaProcess.freePort();
		Path configuration = Files.createTempFile("mosquitto-", ".conf");
		Files.write(configuration, List.of("listener " + port + " 127.0.0.1", "allow_anonymous true"));
		Files.write(configuration, settings, StandardOpenOption.APPEND);
		Process process = new ProcessBuilder(command(), "-c", configuration.toString()).redirectErrorStream(true)
			.redirectOutput(log)
			.start();
		Mosquitto mosquitto = new Mosquitto(configuration, process, port);
		try {
			Await.until("Mosquitto on port " + port, START_TIMEOUT, () -> {
				if (!process.isAlive()) {
					throw new IOException("Mosquitto does not accept connections on port " + port);
				}
				return mosquitto.accepts();
			});
		}
		catch (Exception ex) {
			mosquitto.close();
			throw ex;
		}
		return mosquitto;
	}

	/** Debian has it where only root looks for programs. */
	static String command() throws IOException {
		return Stream.concat(Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
			.map((folder) -> Path.of(folder, "mosquitto"))
			.filter(Files::isExecutable)
			.findFirst()
			.orElseThrow(() -> new IOException("Mosquitto is not installed; Debian's package is mosquitto"))
			.toString();
	}

	private boolean accepts() {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.port)) {
			return socket.isConnected();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/**
	 * What the broker logs, if it was started with {@link ProcessBuilder.Redirect#PIPE}.
	 */
	BufferedReader log() {
		return this.process.inputReader();
	}

	ProcessHandle handle() {
		return this.process.toHandle();
	}

	int port() {
		return this.port;
	}

	@Override
	public void close() throws IOException {
		this.process.destroy();
		Files.delete(this.configuration);
	}

}
