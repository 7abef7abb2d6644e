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
 * Sends records to Kafka in order, on one thread of its own, once the topics exist.
 * <p>
 * {@link KafkaTemplate#send} blocks while Kafka is unavailable. If it blocked in the MQTT
 * handler and the process were killed three times in one outage, the starter would
 * suspect the message of causing the crashes, and make it a dead letter. The thread's
 * queue is bounded, since the route takes only a limited number of messages from its
 * inbox.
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
		// A stop need not wait for unsent records, since their MQTT messages stay in the
		// inbox and are sent again.
		producers.setPhysicalCloseTimeout(1);
		// The default listener logs a stack trace for each failed send. The MQTT route
		// already logs those failures.
		kafka.setProducerListener(null);
		// Turns off the template's timer for each record. The producer has its own
		// meters, which add no cost per record.
		kafka.setMicrometerEnabled(false);
	}

	/**
	 * Queues the records without blocking. The future completes when Kafka has
	 * acknowledged all of them.
	 */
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
			// Does not throw, so that the rest of the batch is still sent. Otherwise the
			// next batch would overtake those records.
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
	 * Stops after the MQTT session, and before the producer. A send after the producer's
	 * stop would open a new producer, and overtake the records that the old one has
	 * abandoned.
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
