package io.gobridge.mqtt.deduplication;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;

/**
 * De-duplicating routes that insert readings into a table without a unique key, and then
 * run the test's {@code script}.
 */
@EnableTransactionManagement(proxyTargetClass = true)
class ReadingRoutes {

	static volatile Script script;

	static final List<List<Integer>> CALLS = new CopyOnWriteArrayList<>();

	private final JdbcTemplate jdbc;

	ReadingRoutes(DataSource dataSource) {
		this.jdbc = new JdbcTemplate(dataSource);
	}

	@MqttRoute(id = "single", topic = "single/+", deduplicateBy = "payload.id")
	void single(Reading reading, Acknowledgment acknowledgment) throws Exception {
		store(List.of(reading), acknowledgment);
	}

	@MqttRoute(id = "declared", topic = "declared/+", deduplicateBy = "payload.id", onFailure = OnFailure.DROP)
	@Transactional(isolation = Isolation.SERIALIZABLE)
	@SendTo("out/reply")
	String declared(Reading reading) throws Exception {
		store(List.of(reading), null);
		return "stored " + reading.value();
	}

	@MqttRoute(id = "later", topic = "later/+", deduplicateBy = "payload.id", onFailure = OnFailure.RETRY_LATER)
	void later(Reading reading) throws Exception {
		store(List.of(reading), null);
	}

	@MqttRoute(id = "batch", topic = "batch/+", deduplicateBy = "payload.id", batchSize = "5", batchTimeout = "1m")
	void batch(List<Reading> readings) throws Exception {
		store(readings, null);
	}

	private void store(List<Reading> readings, Acknowledgment acknowledgment) throws Exception {
		List<Integer> values = readings.stream().map(Reading::value).toList();
		CALLS.add(values);
		values.forEach((value) -> this.jdbc.update("insert into reading (amount) values (?)", value));
		script.run(values, acknowledgment);
	}

	record Reading(String id, int value) {
	}

	interface Script {

		void run(List<Integer> values, Acknowledgment acknowledgment) throws Exception;

	}

}
