package io.gobridge.mqtt.broker;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Debian's NATS server in a process of its own, with what MQTT requires of it: a name and
 * JetStream.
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
			// The port of its own protocol cannot be closed; -1 takes a free one.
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
