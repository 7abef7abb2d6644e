package io.gobridge.mqtt.documentation;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import io.gobridge.mqtt.broker.Ports;

import static org.awaitility.Awaitility.await;

/** Debian's HAProxy on a free loopback port. Each request goes to the next server. */
final class HaProxy implements AutoCloseable {

	private static final Path PROGRAM = Path.of("/usr/sbin/haproxy");

	private static final String CONFIGURATION = """
			global
			  maxconn 100
			listen service
			  bind %s
			  mode http
			  balance roundrobin
			  timeout connect 30s
			  timeout client 60s
			  timeout server 60s
			""";

	private final int port = Ports.free();

	private final Process process;

	/**
	 * Starts HAProxy, and returns once it listens. Its configuration and log go into the
	 * folder.
	 */
	HaProxy(List<String> servers, Path folder) throws IOException {
		Path file = Files.writeString(folder.resolve("haproxy.cfg"), CONFIGURATION.formatted(address())
				+ servers.stream().map("  server %1$s %1$s\n"::formatted).collect(Collectors.joining()));
		this.process = new ProcessBuilder(PROGRAM.toString(), "-db", "-f", file.toString()).redirectErrorStream(true)
			.redirectOutput(folder.resolve("haproxy.log").toFile())
			.start();
		await("HAProxy, log in " + folder).failFast(() -> !this.process.isAlive())
			.ignoreExceptionsInstanceOf(IOException.class)
			.untilAsserted(() -> new Socket("127.0.0.1", this.port).close());
	}

	static boolean isInstalled() {
		return Files.isExecutable(PROGRAM);
	}

	String address() {
		return "127.0.0.1:" + this.port;
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

}
