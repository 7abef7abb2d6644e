package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the startup warnings about database settings. No test connects to a database. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class DatabaseWarningsTests {

	private static final String NO_TIMEOUT = "has no socket timeout";

	private static final String NO_EFFECT = "jdbc.url has no effect";

	private static final String ADDRESS = "//127.0.0.1:" + Ports.free() + "/meters";

	private static final String POSTGRESQL = "jdbc:postgresql:" + ADDRESS;

	@TempDir
	Path directory;

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			postgresql | ?password=hunter2                  | socketTimeout=30 (seconds)
			postgresql | ?socketTimeout=0                   | socketTimeout=30 (seconds)
			postgresql | ?sockettimeout=30                  | socketTimeout=30 (seconds)
			mariadb    | ?password=hunter2&connectTimeout=9 | socketTimeout=30000 (milliseconds)
			mysql      | ?password=hunter2                  | socketTimeout=30000 (milliseconds)
			""")
	void aPoolWithoutASocketTimeoutIsWarnedOf(String driver, String parameters, String remedy, CapturedOutput output) {
		start("preset=resilient", () -> hikari("jdbc:" + driver + ":" + ADDRESS + parameters));

		assertThat(output).containsOnlyOnce(NO_TIMEOUT).contains(remedy).doesNotContain("hunter2");
	}

	@Test
	void aJdbcUrlOfTheStoresWithoutASocketTimeoutIsWarnedOf(CapturedOutput output) {
		start("preset=resilient dead-letter.store=jdbc jdbc.url=" + POSTGRESQL + "?password=hunter2", null);

		assertThat(output).contains("gobridge.mqtt.jdbc.url " + NO_TIMEOUT).doesNotContain("hunter2", NO_EFFECT);
	}

	@Test
	void withThePresetNoneAMissingSocketTimeoutIsNotWarnedOf(CapturedOutput output) {
		start("preset=none", () -> hikari(POSTGRESQL));

		assertThat(output).doesNotContain(NO_TIMEOUT);
	}

	@ParameterizedTest
	@ValueSource(strings = { "jdbc.url=jdbc:h2:mem:unused;PASSWORD=hunter2",
			"preset=resilient publish.outbox.store=jdbc jdbc.url=jdbc:h2:mem:unused",
			"ledger.store=jdbc sessions.second.client-id=second sessions.second.ledger.store=embedded "
					+ "sessions.second.jdbc.url=jdbc:h2:mem:unused" })
	void aUrlThatNoStoreUsesIsWarnedOf(String keys, CapturedOutput output) {
		start(keys, () -> new DriverManagerDataSource("jdbc:h2:mem:"));

		assertThat(output).containsOnlyOnce(NO_EFFECT).contains("preset=replicated").doesNotContain("hunter2");
	}

	@Test
	void aUrlThatOneSessionUsesIsNotWarnedOf(CapturedOutput output) {
		start("jdbc.url=jdbc:h2:mem:used sessions.second.client-id=second sessions.second.ledger.store=jdbc", null);

		assertThat(output).doesNotContain(NO_EFFECT);
	}

	private static HikariDataSource hikari(String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		return pool;
	}

	private void start(String keys, Supplier<DataSource> pool) {
		ApplicationContextRunner application = TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=tcp://127.0.0.1:" + Ports.free(),
					"gobridge.mqtt.auto-startup=false", "gobridge.mqtt.jdbc.initialize-schema=never",
					"gobridge.mqtt.store.path=" + this.directory)
			.withPropertyValues(Stream.of(keys.split(" ")).map("gobridge.mqtt."::concat).toArray(String[]::new));
		if (keys.contains("sessions.second")) {
			application = application
				.withPropertyValues("gobridge.mqtt.sessions.second.url=tcp://127.0.0.1:" + Ports.free());
		}
		((pool != null) ? application.withBean(DataSource.class, pool) : application)
			.run((context) -> assertThat(context).hasNotFailed());
	}

}
