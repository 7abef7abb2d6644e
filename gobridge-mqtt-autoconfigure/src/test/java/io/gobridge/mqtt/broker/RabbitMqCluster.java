package io.gobridge.mqtt.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.springframework.util.Assert;

/**
 * Three nodes of RabbitMQ 4 that form a cluster. The nodes and their shared port mapper
 * listen on loopback only.
 */
public final class RabbitMqCluster implements AutoCloseable {

	private static final int SIZE = 3;

	private final String cookie = UUID.randomUUID().toString();

	private final int mapperPort = Ports.free();

	private final Process mapper = RabbitMqBroker.mapper(true, this.mapperPort);

	private final List<BrokerProcess> nodes = new ArrayList<>();

	private RabbitMqCluster() {
	}

	/** Starts the nodes, with further lines in the {@code rabbitmq.conf} of each. */
	public static RabbitMqCluster run(String settings) {
		Assert.state(RabbitMqBroker.version4Available(), "Set RABBITMQ4_HOME, or run 'bash .ci/full cluster'");
		RabbitMqCluster cluster = new RabbitMqCluster();
		try {
			IntStream.rangeClosed(1, SIZE).forEach((number) -> cluster.add(number, settings));
			return cluster;
		}
		catch (RuntimeException ex) {
			cluster.close();
			throw ex;
		}
	}

	private void add(int number, String settings) {
		// A node lists no later node, so that its first start does not wait for one.
		String peers = IntStream.rangeClosed(1, number)
			.mapToObj((peer) -> "cluster_formation.classic_config.nodes.%d = %s\n".formatted(peer, name(peer)))
			.collect(Collectors.joining("", "cluster_formation.peer_discovery_backend = classic_config\n", ""));
		this.nodes.add(BrokerProcess.run("rabbitmq", (folder, port) -> {
			ProcessBuilder server = RabbitMqBroker.server(true, this.mapperPort, peers + settings, folder, port);
			server.environment().put("RABBITMQ_NODENAME", name(number));
			// ERL_FLAGS also keeps the temporary node that looks for peers on loopback.
			server.environment().put("ERL_FLAGS", server.environment().remove("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"));
			writeCookie(folder);
			return server;
		}));
	}

	/** Writes the nodes' shared secret, which Erlang accepts only in a private file. */
	private void writeCookie(TemporaryFolder home) {
		try {
			Files.setPosixFilePermissions(home.write(".erlang.cookie", this.cookie),
					PosixFilePermissions.fromString("rw-------"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static String name(int number) {
		return "node" + number + "@localhost";
	}

	public List<TestBroker> nodes() {
		return List.copyOf(this.nodes);
	}

	/** Suspends a node while an action runs. Its sockets stay open, but are silent. */
	public void freezeDuring(int index, Runnable action) {
		signal("-STOP", index);
		try {
			action.run();
		}
		finally {
			signal("-CONT", index);
		}
	}

	private void signal(String signal, int index) {
		try {
			Process kill = new ProcessBuilder("kill", signal, Long.toString(this.nodes.get(index).pid())).start();
			Assert.state(kill.onExit().join().exitValue() == 0, "The node did not get the signal " + signal);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close() {
		this.nodes.forEach(BrokerProcess::close);
		this.mapper.destroyForcibly();
	}

}
