package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

import org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;
import org.springframework.util.FileSystemUtils;

/**
 * One Kafka node inside the application, whose temporary folder is removed at the end. It
 * listens only on the loopback interface, which Spring Kafka's embedded broker cannot do.
 */
@Component
@Profile("demo")
public class EmbeddedKafka implements KafkaConnectionDetails, AutoCloseable {

	private final Path folder = Files.createTempDirectory("kafka-");

	private final String address;

	private final KafkaRaftServer server;

	/** Starts Kafka, and returns when it is running. */
	public EmbeddedKafka() throws IOException {
		String controller;
		try (ServerSocket first = freePort(); ServerSocket second = freePort()) {
			this.address = "127.0.0.1:" + first.getLocalPort();
			controller = "127.0.0.1:" + second.getLocalPort();
		}
		Properties settings = new Properties();
		settings.setProperty("process.roles", "broker,controller");
		settings.setProperty("node.id", "1");
		settings.setProperty("listeners", "PLAINTEXT://" + this.address + ",CONTROLLER://" + controller);
		settings.setProperty("controller.listener.names", "CONTROLLER");
		settings.setProperty("controller.quorum.voters", "1@" + controller);
		settings.setProperty("offsets.topic.replication.factor", "1");
		settings.setProperty("offsets.topic.num.partitions", "1");
		settings.setProperty("log.dirs", this.folder.resolve("data").toString());
		format(settings);
		this.server = new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM);
		this.server.startup();
		LogFactory.getLog(EmbeddedKafka.class).info("Embedded Kafka on " + this.address);
	}

	private static ServerSocket freePort() throws IOException {
		return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
	}

	private void format(Properties settings) throws IOException {
		Path file = this.folder.resolve("server.properties");
		try (OutputStream output = Files.newOutputStream(file)) {
			settings.store(output, null);
		}
		StorageTool.execute(new String[] { "format", "--cluster-id=" + Uuid.randomUuid(), "--config=" + file },
				new PrintStream(OutputStream.nullOutputStream()));
	}

	@Override
	public List<String> getBootstrapServers() {
		return List.of(this.address);
	}

	@Override
	public void close() throws IOException {
		this.server.shutdown();
		this.server.awaitShutdown();
		FileSystemUtils.deleteRecursively(this.folder);
	}

}
