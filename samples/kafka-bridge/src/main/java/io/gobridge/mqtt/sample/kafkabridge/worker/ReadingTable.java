package io.gobridge.mqtt.sample.kafkabridge.worker;

import java.util.List;
import java.util.Objects;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.support.converter.ConversionException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * The table of {@code schema.sql}. Its unique key of device and number drops duplicate
 * readings. Remembering each device's highest number would not do: a broker can deliver a
 * new message before older ones, which would then be lost.
 */
@Component
@Profile("worker")
class ReadingTable {

	/**
	 * Ignores conflicts on device and number only, since a conflict on {@code id} does
	 * not mean a duplicate reading.
	 */
	private static final String INSERT = "insert into reading (device, number, celsius, worker) values (?, ?, ?, ?) "
			+ "on conflict (device, number) do nothing";

	/**
	 * The insert for the demo's H2, which cannot name a key in "on conflict". A duplicate
	 * overwrites its row.
	 */
	private static final String H2_INSERT = "merge into reading (device, number, celsius, worker) key (device, number) "
			+ "values (?, ?, ?, ?)";

	private final JdbcTemplate jdbc;

	private final JsonMapper json;

	private final String worker;

	ReadingTable(JdbcTemplate jdbc, JsonMapper json, @Value("${worker.name}") String worker) {
		this.jdbc = jdbc;
		this.json = json;
		this.worker = worker;
	}

	/**
	 * Stores all records, or none.
	 * @throws ConversionException if a record's value is not a valid reading
	 */
	@Transactional
	void insert(List<ConsumerRecord<String, byte[]>> records) {
		ConnectionCallback<String> product = (connection) -> connection.getMetaData().getDatabaseProductName();
		String sql = "H2".equals(this.jdbc.execute(product)) ? H2_INSERT : INSERT;
		this.jdbc.batchUpdate(sql, records.stream().map((record) -> {
			Reading reading = read(record);
			return new Object[] { record.key(), reading.number(), reading.celsius(), this.worker };
		}).toList());
	}

	private Reading read(ConsumerRecord<String, byte[]> record) {
		try {
			return Objects.requireNonNull(this.json.readValue(record.value(), Reading.class));
		}
		catch (RuntimeException ex) {
			throw new ConversionException("The value needs a whole 'number' and a 'celsius', as JSON", record, ex);
		}
	}

	/**
	 * A device's payload.
	 *
	 * @param number chosen by the device, which never uses it twice
	 * @param celsius the temperature
	 */
	record Reading(long number, double celsius) {

	}

}
