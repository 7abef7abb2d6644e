package io.gobridge.mqtt.test;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.Ordered;

/**
 * Adapts the application's sessions to a test. Sessions that use the same client
 * identifier at different brokers meet at a single one here, so the later ones add their
 * names. And none may leave the machine: a test that connects to a real broker with the
 * application's client identifier would take over its connection.
 */
final class SessionsOfTest implements MqttSessionCustomizer, SmartInitializingSingleton, Ordered {

	private final ObjectProvider<ManagedSession> sessions;

	private final Map<String, String> clientIds = new ConcurrentHashMap<>();

	SessionsOfTest(ObjectProvider<ManagedSession> sessions) {
		this.sessions = sessions;
	}

	@Override
	public void customize(String session, SessionSettings.Builder settings) {
		String clientId;
		try {
			clientId = settings.build().clientId();
		}
		catch (InvalidSettingException ex) {
			// Will be reported by the regular check, or fixed by a later customizer.
			return;
		}
		// The broker assigns one if it is empty.
		if (!clientId.isEmpty() && !session.equals(this.clientIds.computeIfAbsent(clientId, (id) -> session))) {
			settings.clientId(clientId + "-" + session);
		}
	}

	/**
	 * Before anything connects, and after all customizers.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		this.sessions.forEach((session) -> session.settings().addresses().forEach((address) -> {
			if (!BrokerAddress.parse(address).isLoopback()) {
				throw new IllegalStateException("The session '" + session.name() + "' would connect to "
						+ BrokerAddress.parse(address)
						+ " in a test with @EmbeddedMqttBroker, where all sessions go to "
						+ "the embedded broker. Look for a MqttSessionCustomizer that sets addresses, and leave it out "
						+ "of the test");
			}
		}));
	}

	@Override
	public boolean appliesToProvidedSession(String session) {
		return true;
	}

	@Override
	public int getOrder() {
		return Ordered.LOWEST_PRECEDENCE;
	}

}
