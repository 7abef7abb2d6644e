package io.gobridge.mqtt.benchmarks;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * A web page of {@link ReadingsApplication} that needs a connection from the handlers'
 * pool.
 */
@RestController
final class DevicePage {

	static final String PATH = "/device";

	private final JdbcTemplate jdbc;

	DevicePage(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	@GetMapping(PATH)
	String topic() {
		return this.jdbc.queryForList("select topic from device where id = 0").toString();
	}

}
