package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.util.List;
import java.util.concurrent.TimeUnit;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Logs which worker has stored each device's latest row, whenever that changes.
 */
@Component
@Profile("demo")
class DeviceReport {

	private static final Log logger = LogFactory.getLog(DeviceReport.class);

	private static final String QUERY = """
			select worker || ' has ' || string_agg(device, ', ' order by device) from reading
			where id in (select max(id) from reading group by device) group by worker order by worker""";

	private final JdbcTemplate jdbc;

	private String reported = "";

	DeviceReport(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS)
	void report() {
		List<String> workers = this.jdbc.query(QUERY, (row, number) -> row.getString(1));
		String report = String.join("\n  ", workers);
		if (!report.equals(this.reported)) {
			this.reported = report;
			logger.info(this.jdbc.queryForObject("select count(*) from reading", Long.class) + " rows so far:\n  "
					+ report);
		}
	}

}
