package io.gobridge.mqtt.application.inbox;

import java.io.PrintStream;
import java.net.ConnectException;

import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A child process that serves the actuator endpoint. It prints its port, and then each
 * payload of the route {@code live}. The route that {@code waiting.id} names always fails
 * as in an outage, so its messages stay in the inbox.
 */
@EnableAutoConfiguration(
		exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
class OperatedApplication {

	private static final PrintStream rows = System.out;

	public static void main(String... arguments) {
		System.setOut(System.err);
		ConfigurableApplicationContext context = new SpringApplicationBuilder(OperatedApplication.class)
			.web(WebApplicationType.SERVLET)
			.run(arguments);
		rows.println(context.getEnvironment().getRequiredProperty("local.server.port"));
	}

	@MqttRoute(id = "live", topic = "live")
	void live(String payload) {
		rows.println(payload);
	}

	@MqttRoute(id = "${waiting.id}", topic = "${waiting.topic}")
	void waiting(String payload) throws ConnectException {
		throw new ConnectException("Connection refused");
	}

}
