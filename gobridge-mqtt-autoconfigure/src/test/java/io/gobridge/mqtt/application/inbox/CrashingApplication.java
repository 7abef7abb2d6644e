package io.gobridge.mqtt.application.inbox;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * A child process that prints each payload that it handles, and exhausts the heap on the
 * payload {@code FATAL}.
 */
@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
class CrashingApplication {

	static final String FATAL = "fatal";

	private static final PrintStream rows = System.out;

	public static void main(String... arguments) {
		System.setOut(System.err);
		new SpringApplicationBuilder(CrashingApplication.class).web(WebApplicationType.NONE).run(arguments);
	}

	@MqttRoute(id = "readings", topic = "readings/+")
	void store(String payload) {
		List<byte[]> hoard = new ArrayList<>();
		while (FATAL.equals(payload)) {
			hoard.add(new byte[1 << 20]);
		}
		rows.println(payload);
	}

}
