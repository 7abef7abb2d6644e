package io.gobridge.mqtt.application.standby;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * The child process of {@link StandbyKillTests}. It prints each payload that it handles,
 * and logs to standard error.
 */
@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
class SpareApplication {

	/** Returns after the start, since a standby must keep its process alive itself. */
	public static void main(String... arguments) {
		System.setOut(System.err);
		TestApplication.of(SpareApplication.class).properties(arguments).start();
	}

	@MqttRoute(id = "readings", topic = "readings")
	void store(int number) {
		ChildApplication.tell(number);
	}

}
