package io.gobridge.mqtt.sample.kafkabridge.worker;

import java.time.Duration;
import java.util.List;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.support.converter.ConversionException;
import org.springframework.stereotype.Component;

/**
 * Stores the records of this worker's partitions, in order. Their offsets are committed
 * when the listener has returned, so a record can come again but is never skipped.
 */
@Component
@Profile("worker")
class Worker {

	private static final Log logger = LogFactory.getLog(Worker.class);

	private final ReadingTable table;

	private final DeadLetterPublishingRecoverer deadLetters;

	private final Duration delay;

	Worker(ReadingTable table, DeadLetterPublishingRecoverer deadLetters, @Value("${worker.delay}") Duration delay) {
		this.table = table;
		this.deadLetters = deadLetters;
		this.delay = delay;
	}

	@KafkaListener(topics = "${bridge.to}", batch = "true")
	void store(List<ConsumerRecord<String, byte[]>> records) throws InterruptedException {
		// Simulates the processing time of a real service.
		Thread.sleep(this.delay.multipliedBy(records.size()).toMillis());
		try {
			this.table.insert(records);
		}
		catch (RuntimeException ex) {
			// The batch was rolled back. Storing the records one at a time finds the
			// failing record.
			records.forEach(this::storeOrWait);
		}
	}

	private void storeOrWait(ConsumerRecord<String, byte[]> record) {
		try {
			storeOrDeadLetter(record);
		}
		catch (RuntimeException ex) {
			logger.warn(place(record) + " waits: " + NestedExceptionUtils.getMostSpecificCause(ex));
			throw new BatchListenerFailedException("The record is not stored yet", ex, record);
		}
	}

	private void storeOrDeadLetter(ConsumerRecord<String, byte[]> record) {
		try {
			this.table.insert(List.of(record));
		}
		catch (DuplicateKeyException ex) {
			// Duplicate readings cause no exception, so the generated id has collided.
			// That is not the record's fault, so it is retried.
			logger.warn("A generated id seems to be taken. If the table was copied without its sequence, run: "
					+ "select setval('reading_id_seq', max(id)) from reading");
			throw ex;
		}
		catch (ConversionException | DataIntegrityViolationException ex) {
			this.deadLetters.accept(record, ex);
			// The log leaves out the exception's message, which can quote the payload.
			logger.warn(place(record) + " is a dead letter. Its headers in " + record.topic() + "-dlt have the reason");
		}
	}

	private static String place(ConsumerRecord<?, ?> record) {
		return "Offset " + record.offset() + " of partition " + record.partition();
	}

}
