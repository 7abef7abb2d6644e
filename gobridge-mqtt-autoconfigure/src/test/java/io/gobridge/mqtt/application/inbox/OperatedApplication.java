package io.gobridge.mqtt.application.inbox;

import java.net.ConnectException;

import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;

/**
 * A child process that serves the actuator endpoint. It prints each payload of the route
 * {@code live}. The route that {@code waiting.id} names always fails as in an outage, so
 * its messages stay in the inbox.
 */
@EnableAutoConfiguration(
		exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
class OperatedApplication {

	@MqttRoute(id = "live", topic = "live")
	void live(String payload) {
		ChildApplication.tell(payload);
	}

	@MqttRoute(id = "${waiting.id}", topic = "${waiting.topic}")
	void waiting(String payload) throws ConnectException {
		throw new ConnectException("Connection refused");
	}

}
