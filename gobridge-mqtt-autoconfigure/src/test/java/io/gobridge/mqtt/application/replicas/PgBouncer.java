package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.broker.Ports;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/** Debian's PgBouncer in transaction mode, on a free loopback port. */
final class PgBouncer implements AutoCloseable {

	private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

	private static final String CONFIGURATION = """
			[databases]
			postgres = host=127.0.0.1 port=%d user=app
			[pgbouncer]
			listen_addr = 127.0.0.1
			listen_port = %d
			unix_socket_dir =
			auth_type = any
			pool_mode = transaction
			; Otherwise a client mostly gets the same connection again, which hides state.
			server_round_robin = 1
			""";

	final int port = Ports.free();

	private final Process process;

	/**
	 * Starts PgBouncer, and returns once it listens. Its configuration and log go into
	 * the folder.
	 */
	PgBouncer(int databasePort, Path folder) throws IOException {
		// PgBouncer refuses to run as root.
		String user = "root".equals(System.getProperty("user.name")) ? "user = nobody\n" : "";
		Path file = Files.writeString(folder.resolve("pgbouncer.ini"),
				CONFIGURATION.formatted(databasePort, this.port) + user);
		this.process = new ProcessBuilder(PROGRAM.toString(), file.toString()).redirectErrorStream(true)
			.redirectOutput(folder.resolve("pgbouncer.log").toFile())
			.start();
		await("PgBouncer, log in " + folder).failFast(() -> !this.process.isAlive())
			.ignoreExceptionsInstanceOf(IOException.class)
			.untilAsserted(() -> new Socket("127.0.0.1", this.port).close());
	}

	static boolean isInstalled() {
		return Files.isExecutable(PROGRAM);
	}

	boolean isAlive() {
		return this.process.isAlive();
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
