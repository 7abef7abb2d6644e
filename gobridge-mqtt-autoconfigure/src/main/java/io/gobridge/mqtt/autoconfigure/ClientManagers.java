package io.gobridge.mqtt.autoconfigure;

import java.util.function.Supplier;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;

import org.springframework.beans.factory.BeanFactory;

/**
 * Creates the client manager of each session.
 */
record ClientManagers(SessionEngines engines, MqttRouteRegistry registry, MqttProperties properties, boolean observed) {

	/**
	 * Supplies the bean of a session. In {@link SessionBeans}, this lambda's signature
	 * would make that class unreadable without Spring Integration.
	 */
	static Supplier<MqttSessionClientManager> supplier(BeanFactory beans, String name) {
		return () -> beans.getBean(SessionBeans.CLIENT_MANAGERS, ClientManagers.class).clientManager(name);
	}

	private MqttSessionClientManager clientManager(String name) {
		ManagedSession session = this.engines.session(name);
		MqttSessionClientManager manager = new MqttSessionClientManager(session, session.settings(),
				this.engines.template(name), this.registry);
		manager.setManualAcks(this.properties.connection(name).getIntegration().isManualAcks());
		manager.setObserved(this.observed);
		return manager;
	}

}
