package io.gobridge.mqtt.sample.kafkabridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * What is in a Kafka topic. Used by one thread.
 */
final class KafkaRecords implements AutoCloseable {

	private final KafkaConsumer<String, byte[]> consumer;

	private final List<TopicPartition> partitions;

	private final List<ConsumerRecord<String, byte[]>> records = new ArrayList<>();

	KafkaRecords(String servers, String topic) {
		this.consumer = new KafkaConsumer<>(Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, servers),
				new StringDeserializer(), new ByteArrayDeserializer());
		this.partitions = this.consumer.partitionsFor(topic)
			.stream()
			.map((info) -> new TopicPartition(topic, info.partition()))
			.toList();
		this.consumer.assign(this.partitions);
		this.consumer.seekToBeginning(this.partitions);
	}

	int partitions() {
		return this.partitions.size();
	}

	/** How many there are now. */
	long count() {
		return this.consumer.endOffsets(this.partitions).values().stream().mapToLong(Long::longValue).sum();
	}

	/** All that are there now; those of one partition in their order. */
	List<ConsumerRecord<String, byte[]>> all() {
		Map<TopicPartition, Long> ends = this.consumer.endOffsets(this.partitions);
		while (ends.entrySet().stream().anyMatch((end) -> this.consumer.position(end.getKey()) < end.getValue())) {
			this.consumer.poll(Duration.ofMillis(50)).forEach(this.records::add);
		}
		return List.copyOf(this.records);
	}

	/** Those with one key, in their order. */
	List<ConsumerRecord<String, byte[]>> of(String key) {
		return all().stream().filter((record) -> key.equals(record.key())).toList();
	}

	@Override
	public void close() {
		this.consumer.close();
	}

}
