package io.gobridge.mqtt.sample.kafkabridge.bridge;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

import org.apache.kafka.clients.producer.ProducerRecord;

import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;

/**
 * Sends records in order, on one thread of its own, once the topics exist.
 * <p>
 * {@link KafkaTemplate#send} blocks while Kafka is away. If it did so in the handler,
 * three kills during one outage would blame the message for the crashes, and make it a
 * dead letter. The route's window bounds the thread's queue.
 */
@Component
@Profile("bridge")
class KafkaSender implements SmartLifecycle {

	private final ExecutorService thread = Executors
		.newSingleThreadExecutor(new CustomizableThreadFactory("kafka-sender-"));

	private final KafkaTemplate<String, byte[]> kafka;

	private final KafkaTopics topics;

	private volatile boolean running;

	KafkaSender(KafkaTemplate<String, byte[]> kafka, DefaultKafkaProducerFactory<?, ?> producers, KafkaTopics topics) {
		this.kafka = kafka;
		this.topics = topics;
		// A stop need not wait for unsent records, since their messages are in the inbox.
		producers.setPhysicalCloseTimeout(1);
	}

	/** Returns at once. The future completes when Kafka has acknowledged the record. */
	CompletableFuture<?> send(ProducerRecord<String, byte[]> record) {
		return CompletableFuture.supplyAsync(() -> this.kafka.send(record), this.thread)
			.thenCompose(Function.identity());
	}

	@Override
	public void start() {
		this.running = true;
		this.thread.execute(this.topics::createMissing);
	}

	@Override
	public void stop() {
		this.running = false;
		this.thread.shutdownNow();
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/**
	 * Stops after the MQTT session, and before the producer. A send after that would open
	 * a new producer, and overtake the records that the old one has abandoned.
	 */
	@Override
	public int getPhase() {
		return Integer.MIN_VALUE + 1;
	}

	@Override
	public boolean isPauseable() {
		return false;
	}

}
