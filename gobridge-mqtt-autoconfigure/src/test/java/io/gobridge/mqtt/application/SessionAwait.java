package io.gobridge.mqtt.application;

import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.context.ApplicationContext;

import static org.awaitility.Awaitility.await;

/** Waits until a session of the application under test is active. */
public final class SessionAwait {

	private SessionAwait() {
	}

	public static void awaitActive(ApplicationContext context) {
		awaitActive(context.getBean(MqttSession.class));
	}

	public static void awaitActive(MqttSession session) {
		await().until(() -> session.state() == SessionState.ACTIVE);
	}

}
