package io.gobridge.mqtt.broker;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Debian's NATS server in a process of its own, with a server name and JetStream, which
 * its MQTT support requires.
 */
final class NatsBroker {

	private static final Path PROGRAM = Path.of("/usr/sbin/nats-server");

	private NatsBroker() {
	}

	static boolean available() {
		return Files.isExecutable(PROGRAM);
	}

	static TestBroker run() {
		return BrokerProcess.run("nats", (folder, port) -> {
			// The listener for the NATS protocol cannot be disabled; port -1 picks a free
			// port.
			Path configuration = folder.write("nats.conf", """
					server_name: test
					host: %1$s
					port: -1
					jetstream { store_dir: "%3$s" }
					mqtt { listen: "%1$s:%2$d" }
					""".formatted(Ports.LOOPBACK, port, folder.folder("data")));
			return new ProcessBuilder(PROGRAM.toString(), "-c", configuration.toString());
		});
	}

}
