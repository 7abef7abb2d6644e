package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.EndpointArgumentValidator;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.actuate.ReconcileJournal;
import io.gobridge.mqtt.autoconfigure.properties.MqttEndpointProperties;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.runtime.SessionClock;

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
 * Auto-configuration of the endpoint {@code mqtt}.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(SessionEngines.class)
@ConditionalOnAvailableEndpoint(MqttEndpoint.class)
@EnableConfigurationProperties(MqttEndpointProperties.class)
public final class MqttEndpointAutoConfiguration {

	MqttEndpointAutoConfiguration() {
	}

	@Bean
	EndpointArgumentValidator mqttEndpointArgumentValidator() {
		return new EndpointArgumentValidator("mqtt");
	}

	@Bean
	ReconcileJournal mqttReconcileJournal() {
		return new ReconcileJournal();
	}

	@Bean
	@ConditionalOnMissingBean
	MqttEndpoint mqttEndpoint(SessionEngines mqttSessionEngines, ReconcileJournal mqttReconcileJournal,
			ObjectProvider<Retirements> retirements, MqttEndpointProperties properties,
			ObjectProvider<SanitizingFunction> sanitizers) {
		return new MqttEndpoint(mqttSessionEngines.parts(), mqttReconcileJournal, SessionClock.SYSTEM,
				retirements.getIfAvailable(), sanitizers.orderedStream().toList(), properties.getShowValues(),
				properties.getRoles());
	}

}
