package io.gobridge.mqtt.application.standby;

import java.io.PrintStream;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * The child process of {@link StandbyKillTests}. It prints each payload that it handles,
 * and logs to standard error.
 */
@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
class SpareApplication {

	private static final PrintStream rows = System.out;

	public static void main(String... arguments) {
		System.setOut(System.err);
		new SpringApplicationBuilder(SpareApplication.class).web(WebApplicationType.NONE).run(arguments);
	}

	@MqttRoute(id = "readings", topic = "readings")
	void store(int number) {
		rows.println(number);
	}

}
