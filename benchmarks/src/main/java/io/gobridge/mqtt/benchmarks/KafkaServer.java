package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * One Kafka node in a process of its own, on the loopback address. It has the default
 * settings, apart from those that a single node needs.
 */
final class KafkaServer implements AutoCloseable {

	/** As many partitions as the Kafka sample creates. */
	private static final int PARTITIONS = 6;

	private final String address = "127.0.0.1:" + JavaProcess.freePort();

	private final JavaProcess process;

	private final Admin admin;

	private final KafkaConsumer<byte[], byte[]> offsets;

	KafkaServer(Path folder, List<String> jvmArguments) throws IOException {
		String settings = Files.writeString(folder.resolve("server.properties"), String.format(Locale.ROOT, """
				process.roles=broker,controller
				node.id=1
				listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
				controller.listener.names=CONTROLLER
				controller.quorum.voters=1@127.0.0.1:%2$d
				offsets.topic.replication.factor=1
				log.dirs=%3$s
				""", this.address, JavaProcess.freePort(), folder.resolve("data"))).toString();
		new JavaProcess(folder.resolve("format.log"), jvmArguments, JavaProcess.mainClass("kafka.tools.StorageTool",
				"format", "--cluster-id=" + Uuid.randomUuid(), "--config=" + settings))
			.awaitSuccess();
		this.process = new JavaProcess(folder.resolve("kafka.log"), jvmArguments,
				JavaProcess.mainClass("kafka.Kafka", settings));
		this.admin = Admin.create(clientSettings());
		this.offsets = new KafkaConsumer<>(clientSettings(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
	}

	String address() {
		return this.address;
	}

	Map<String, Object> clientSettings() {
		return Map.of("bootstrap.servers", this.address);
	}

	void createTopic(String name) throws Exception {
		this.admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
	}

	long records(String topic) {
		List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
			.mapToObj((partition) -> new TopicPartition(topic, partition))
			.toList();
		return this.offsets.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
	}

	/** How many members of a consumer group have partitions. */
	long workers(String group) throws Exception {
		return this.admin.describeConsumerGroups(List.of(group))
			.all()
			.get()
			.values()
			.stream()
			.flatMap((description) -> description.members().stream())
			.filter((member) -> !member.assignment().topicPartitions().isEmpty())
			.count();
	}

	ProcessHandle handle() {
		return this.process.handle();
	}

	@Override
	public void close() {
		this.offsets.close();
		this.admin.close();
		this.process.close();
	}

}
