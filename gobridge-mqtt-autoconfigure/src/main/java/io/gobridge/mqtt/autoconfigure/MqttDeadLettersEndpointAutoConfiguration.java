package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;

import io.gobridge.mqtt.actuate.EndpointArgumentValidator;
import io.gobridge.mqtt.actuate.MqttDeadLettersEndpoint;
import io.gobridge.mqtt.autoconfigure.properties.MqttDeadLettersEndpointProperties;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration of the endpoint {@code mqttdeadletters}.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(SessionEngines.class)
@ConditionalOnAvailableEndpoint(MqttDeadLettersEndpoint.class)
@EnableConfigurationProperties(MqttDeadLettersEndpointProperties.class)
public final class MqttDeadLettersEndpointAutoConfiguration {

	/** How long a caller waits for the handler. */
	private static final Duration PATIENCE = Duration.ofSeconds(30);

	MqttDeadLettersEndpointAutoConfiguration() {
	}

	@Bean
	EndpointArgumentValidator mqttDeadLettersEndpointArgumentValidator() {
		return new EndpointArgumentValidator("mqttdeadletters");
	}

	@Bean
	@ConditionalOnMissingBean
	MqttDeadLettersEndpoint mqttDeadLettersEndpoint(MqttDeadLetters mqttDeadLetters,
			MqttDeadLettersEndpointProperties properties, ObjectProvider<SanitizingFunction> sanitizers) {
		return new MqttDeadLettersEndpoint(mqttDeadLetters, PATIENCE, sanitizers.orderedStream().toList(),
				properties.getShowValues(), properties.getRoles());
	}

}
