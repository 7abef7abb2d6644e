package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.ConnectionTrials;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.inventory.ProvidedData;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.topology.DefaultMqttTopologyManager;
import io.gobridge.mqtt.topology.LocalChangeWarning;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import io.gobridge.mqtt.topology.ProviderPoll;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * The beans that poll the application's {@link MqttTopologyProvider topology providers}
 * for routes and sessions.
 */
@Configuration(proxyBeanMethods = false)
class TopologyConfiguration {

	/**
	 * Creates the poll of the providers. If a bean's declared type is a provider, the
	 * poll is enabled here, before any session exists. Enabling it later would be too
	 * late for an application's bean that starts a session during its own initialization.
	 */
	@Bean
	ProviderPoll mqttProviderPoll(DefaultMqttRouteRegistry mqttRouteRegistry, MqttProperties properties,
			ListableBeanFactory beanFactory, SessionClock clock) {
		properties.getTopology().validate();
		ProviderPoll poll = new ProviderPoll(mqttRouteRegistry, properties.getTopology().getRefreshInterval(), clock);
		if (beanFactory.getBeanNamesForType(MqttTopologyProvider.class, true, false).length > 0) {
			poll.enable();
		}
		return poll;
	}

	@Bean
	ConnectionTrials mqttConnectionTrials(SettingsFactory mqttSettingsFactory,
			ObjectProvider<MqttConnectionOptionsCustomizer> optionsCustomizers,
			ObjectProvider<BrokerConnector> connector, ApplicationThreads mqttApplicationThreads, SessionClock clock) {
		return new ConnectionTrials(mqttSettingsFactory::provided, optionsCustomizers.orderedStream().toList(),
				connector.getIfAvailable(), mqttApplicationThreads::start, clock);
	}

	@Bean
	DefaultMqttTopologyManager mqttTopologyManager(ProviderPoll mqttProviderPoll, SessionEngines mqttSessionEngines,
			ConnectionTrials mqttConnectionTrials, ObjectProvider<ProvidedData> data) {
		// Look sessions up by their exact name: a name that an end user has chosen must
		// not find a similarly spelled session from the properties.
		return new DefaultMqttTopologyManager(mqttProviderPoll, mqttSessionEngines::session,
				mqttSessionEngines::template, mqttConnectionTrials::begin, (name) -> data.getObject().erase(name));
	}

	@Bean
	ApplicationParts mqttApplicationParts(SessionEngines mqttSessionEngines, SessionClock clock) {
		return new ApplicationParts(mqttSessionEngines.set().map(SessionEngine::parts), mqttSessionEngines::standsBy,
				mqttSessionEngines::hasFailedTakeover, clock);
	}

	@Bean
	TopologyLifecycle mqttTopologyLifecycle(ProviderPoll mqttProviderPoll, ApplicationParts mqttApplicationParts,
			ConfigurableBeanFactory beanFactory, MqttProperties properties) {
		return new TopologyLifecycle(mqttProviderPoll, mqttApplicationParts, beanFactory,
				properties.getLifecycle().getConsumerPhase());
	}

	@Bean
	LocalChangeWarning mqttLocalChangeWarning() {
		return new LocalChangeWarning();
	}

	@Bean
	@Lazy
	@DependsOnDatabaseInitialization
	TopologyLifecycle.Migrations mqttTopologyMigrations() {
		return new TopologyLifecycle.Migrations();
	}

}
