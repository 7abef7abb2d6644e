package io.gobridge.mqtt.sample.kafkabridge.bridge;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import org.apache.kafka.clients.producer.ProducerRecord;

import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.KafkaException;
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
		// The route logs failed sends, and without a stack trace for each.
		kafka.setProducerListener(null);
		// The producer has meters of its own, which cost nothing for each record.
		kafka.setMicrometerEnabled(false);
	}

	/** Returns at once. The future completes when Kafka has acknowledged all records. */
	CompletableFuture<?> send(List<ProducerRecord<String, byte[]>> records) {
		return CompletableFuture.supplyAsync(() -> sendNow(records), this.thread).thenCompose(Function.identity());
	}

	private CompletableFuture<Void> sendNow(List<ProducerRecord<String, byte[]>> records) {
		return CompletableFuture.allOf(records.stream().map(this::sendNow).toArray(CompletableFuture<?>[]::new));
	}

	private CompletableFuture<?> sendNow(ProducerRecord<String, byte[]> record) {
		try {
			return this.kafka.send(record);
		}
		catch (KafkaException ex) {
			// The batch's other records go on, or the next batch would overtake them.
			return CompletableFuture.failedFuture(ex);
		}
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
		try {
			this.thread.awaitTermination(5, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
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
