package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures the throughput of the Kafka sample's running workers. A run puts all its
 * records into their Kafka topic, and ends when the table has as many rows.
 */
final class WorkersTrack extends RateTrack {

	private final Producer<String, byte[]> producer;

	private final JdbcTemplate jdbc;

	private final List<JavaProcess> workers;

	private final KafkaServer kafka;

	private final PostgreSql database;

	/** Creates a measurement whose {@code id} is also the name of the Kafka topic. */
	WorkersTrack(String id, Producer<String, byte[]> producer, JdbcTemplate jdbc, List<JavaProcess> workers,
			KafkaServer kafka, PostgreSql database) {
		super(id);
		this.producer = producer;
		this.jdbc = jdbc;
		this.workers = workers;
		this.kafka = kafka;
		this.database = database;
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return Map.of(Role.APPLICATION, this.workers.stream().map(JavaProcess::handle).toList(), Role.POSTGRESQL,
				this.database.processes(), Role.KAFKA, List.of(this.kafka.handle()), Role.PUBLISHER,
				List.of(ProcessHandle.current()));
	}

	@Override
	void connect() throws Exception {
		this.jdbc.execute("truncate reading restart identity");
	}

	@Override
	void transfer(int messages) throws InterruptedException, TimeoutException {
		for (int number = 0; number < messages; number++) {
			String payload = "%-128s".formatted("{\"number\": " + number + ", \"celsius\": " + Workload.CELSIUS + "}");
			this.producer.send(new ProducerRecord<>(id(), "sensors/" + number % KafkaComparison.DEVICES,
					payload.getBytes(StandardCharsets.US_ASCII)));
		}
		long end = System.nanoTime() + TIMEOUT.toNanos();
		// max(id) is cheap, so it is polled first. The count is still needed, since a
		// batch with lower ids may not have committed yet.
		while (query("select coalesce(max(id), 0) from reading") < messages
				|| query("select count(*) from reading") < messages) {
			if (System.nanoTime() > end) {
				throw new TimeoutException("The workers have not stored " + messages + " rows");
			}
			Thread.sleep(10);
		}
	}

	private long query(String sql) {
		return Objects.requireNonNull(this.jdbc.queryForObject(sql, Long.class));
	}

	@Override
	void finish(int messages) throws Exception {
		if (query("select count(distinct number) from reading") != messages) {
			throw new IllegalStateException("The rows are not those of the " + messages + " records");
		}
		connect();
	}

	@Override
	void disconnect() {
		this.workers.forEach(JavaProcess::close);
	}

}
