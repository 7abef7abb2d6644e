package io.gobridge.mqtt.sample.kafkabridge.worker;

import java.util.Map;

import org.apache.kafka.common.TopicPartition;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Configures dead letters and retries for the records that the {@link Worker} cannot
 * store.
 */
@Configuration(proxyBeanMethods = false)
@Profile("worker")
class WorkerConfiguration {

	/**
	 * Publishes bad records to the dead-letter topic. Partition -1 lets the key choose
	 * the partition, so the two topics need not have equally many.
	 */
	@Bean
	DeadLetterPublishingRecoverer deadLetters(KafkaTemplate<?, ?> kafka) {
		return new DeadLetterPublishingRecoverer(kafka,
				(record, exception) -> new TopicPartition(record.topic() + "-dlt", -1));
	}

	/**
	 * Repeats a failed record every second, without a limit. Spring Kafka's default would
	 * skip it after ten attempts, so that a database outage lost records.
	 */
	@Bean
	DefaultErrorHandler waitingErrorHandler() {
		DefaultErrorHandler handler = new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
		handler.setClassifications(Map.of(), true);
		return handler;
	}

}
