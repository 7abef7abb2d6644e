package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.integration.SessionClientHints;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.ReceiveObservations;
import org.eclipse.paho.mqttv5.client.IMqttAsyncClient;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.integration.mqtt.core.ClientManager;

/**
 * Auto-configuration of the sessions as client managers of Spring Integration: that of
 * the session directly under {@code gobridge.mqtt} is the bean {@code mqttClientManager},
 * that of a further one {@code <name>MqttClientManager}. A client manager that the
 * application defines itself takes precedence.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class)
@ConditionalOnClass({ ClientManager.class, IMqttAsyncClient.class })
@ConditionalOnBean(SessionEngines.class)
@ImportRuntimeHints(SessionClientHints.class)
@SuppressWarnings("removal") // Applications still use the Paho adapters.
public final class MqttIntegrationAutoConfiguration {

	MqttIntegrationAutoConfiguration() {
	}

	@Bean(SessionBeans.CLIENT_MANAGERS)
	ClientManagers mqttClientManagers(SessionEngines mqttSessionEngines, MqttRouteRegistry mqttRouteRegistry,
			MqttProperties properties, ObjectProvider<ReceiveObservations> receiveObservations) {
		return new ClientManagers(mqttSessionEngines, mqttRouteRegistry, properties,
				receiveObservations.getIfAvailable(() -> ReceiveObservations.NONE) != ReceiveObservations.NONE);
	}

}
