package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.apache.kafka.common.Uuid;

/**
 * One Kafka node in a process of its own, which keeps its port and its data over a
 * restart. It has the default settings, apart from those that a single node needs.
 */
final class KafkaServer {

	private final int port = Child.freePort();

	private final Path folder;

	private final Path settings;

	private Child process;

	KafkaServer(Path folder) throws IOException {
		this.folder = Files.createDirectories(folder);
		this.settings = Files.writeString(folder.resolve("server.properties"), """
				process.roles=broker,controller
				node.id=1
				listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
				controller.listener.names=CONTROLLER
				controller.quorum.voters=1@127.0.0.1:%2$d
				offsets.topic.replication.factor=1
				log.dirs=%3$s
				""".formatted(address(), Child.freePort(), folder.resolve("data")));
		Child
			.java(folder.resolve("format.log"), "kafka.tools.StorageTool",
					List.of("format", "--cluster-id=" + Uuid.randomUuid(), "--config=" + this.settings))
			.awaitSuccess();
	}

	String address() {
		return "127.0.0.1:" + this.port;
	}

	void start() throws IOException {
		this.process = Child.java(this.folder.resolve("kafka.log"), "kafka.Kafka", List.of(this.settings.toString()));
		this.process.awaitPort(this.port);
	}

	/**
	 * Freezes Kafka's process. Connections stay open and new ones are accepted, but
	 * nothing is answered.
	 */
	void hang() throws IOException {
		this.process.signal("STOP");
	}

	void resume() throws IOException {
		this.process.signal("CONT");
	}

	void kill() {
		if (this.process != null) {
			this.process.kill();
		}
	}

}
