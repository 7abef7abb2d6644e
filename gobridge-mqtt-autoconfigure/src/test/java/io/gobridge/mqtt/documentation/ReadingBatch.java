package io.gobridge.mqtt.documentation;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

@Component
class ReadingBatch {

	private final JdbcTemplate jdbc;

	ReadingBatch(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@MqttRoute(id = "readings", topic = "sensors/{site}/temperature", batchSize = "100", batchTimeout = "200ms")
	@Transactional
	void store(@TopicVariable List<String> site, List<Reading> readings) {
		List<Object[]> rows = new ArrayList<>();
		for (int i = 0; i < readings.size(); i++) {
			rows.add(new Object[] { site.get(i), readings.get(i).number(), readings.get(i).celsius() });
		}
		// A message may come twice, and so may a batch.
		this.jdbc.batchUpdate("insert into reading (site, number, celsius) values (?, ?, ?) "
				+ "on conflict (site, number) do nothing", rows);
	}

	record Reading(long number, double celsius) {
	}

}
