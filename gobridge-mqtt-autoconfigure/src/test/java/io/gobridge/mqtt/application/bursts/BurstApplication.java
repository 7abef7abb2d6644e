package io.gobridge.mqtt.application.bursts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.mockito.MockedStatic;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mockStatic;

/**
 * The application that {@link BurstSite} runs in child processes: one route that inserts
 * a row for each message. It answers each command on its standard input with the state of
 * its session.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class BurstApplication {

	private final JdbcTemplate jdbc;

	BurstApplication(DataSource dataSource) {
		this.jdbc = new JdbcTemplate(dataSource);
	}

	@MqttRoute(id = "readings", topic = "readings/#")
	void store(String paddedId) {
		this.jdbc.update("insert into reading (id) values (?)", Integer.valueOf(paddedId.strip()));
	}

	public static void main(String... arguments) throws IOException {
		PrintStream answers = System.out;
		System.setOut(System.err);
		String store = System.getProperty("gobridge.mqtt.store.path");
		PowerLossDisk disk = new PowerLossDisk(Path.of(store));
		MqttSession session = Boolean.getBoolean("faulty-disk") ? startOn(disk.directory(), store) : start();
		DiskFaults.Hang hang = null;
		BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String command = commands.readLine(); command != null; command = commands.readLine()) {
			switch (command) {
				case "hang" -> hang = disk.faults().hang(DiskFaults.Operation.SYNC);
				case "resume" -> hang.close();
				case "fill" -> disk.setFull(true);
				case "free" -> disk.setFull(false);
				case "exit" -> System.exit(0);
				default -> {
				}
			}
			answers.println(session.state());
		}
		// Standard input is closed, so the test has ended without stopping this process.
		Runtime.getRuntime().halt(1);
	}

	private static MqttSession startOn(Path faulty, String store) {
		// Path.of is mocked to put the store on the faulty disk, since a property can
		// only name a path of the default file system.
		try (MockedStatic<Path> paths = mockStatic(Path.class, CALLS_REAL_METHODS)) {
			paths.when(() -> Path.of(store)).thenReturn(faulty);
			return start();
		}
	}

	private static MqttSession start() {
		return new SpringApplicationBuilder(BurstApplication.class).web(WebApplicationType.NONE)
			.run()
			.getBean(MqttSession.class);
	}

}
