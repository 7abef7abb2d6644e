package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.util.List;

import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.util.Assert;

/**
 * Configures the default profile {@code demo}, which starts its own MQTT broker, Kafka
 * and database.
 */
@Configuration(proxyBeanMethods = false)
@Profile("demo")
@EnableScheduling
class DemoConfiguration {

	/**
	 * Fails the start if a server's address is configured, since the demo would silently
	 * use its embedded server instead.
	 */
	@Bean
	static BeanFactoryPostProcessor refuseOtherServers(Environment environment) {
		return (beans) -> List.of("gobridge.mqtt.url", "spring.kafka.bootstrap-servers", "spring.datasource.url")
			.forEach(
					(key) -> Assert.state(!environment.containsProperty(key), "The demo starts its own servers. To use "
							+ key + ", set spring.profiles.active to bridge, replicated or worker"));
	}

	@EventListener
	void announce(WebServerInitializedEvent event) {
		LogFactory.getLog(DemoConfiguration.class)
			.info("Watch the bridge at http://127.0.0.1:" + event.getWebServer().getPort() + "/actuator/mqttconsole");
	}

}
