package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ExposedEndpoints;
import io.gobridge.mqtt.actuate.MqttConsoleEndpoint;

import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration of the endpoint {@code mqttconsole}, on Spring MVC and WebFlux.
 * Internal.
 */
@AutoConfiguration(after = MqttEndpointWebAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(ExposedEndpoints.class)
@ConditionalOnAvailableEndpoint(endpoint = MqttConsoleEndpoint.class, exposure = EndpointExposure.WEB)
public final class MqttConsoleEndpointAutoConfiguration {

	MqttConsoleEndpointAutoConfiguration() {
	}

	@Bean
	@ConditionalOnMissingBean
	MqttConsoleEndpoint mqttConsoleEndpoint(ExposedEndpoints mqttExposedEndpoints) {
		return new MqttConsoleEndpoint(mqttExposedEndpoints);
	}

}
