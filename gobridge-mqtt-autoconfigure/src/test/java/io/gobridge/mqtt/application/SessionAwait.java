package io.gobridge.mqtt.application;

import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import static org.awaitility.Awaitility.await;

/** Waits until a session of the application under test is active. */
public final class SessionAwait {

	private SessionAwait() {
	}

	public static void awaitActive(MqttSession session) {
		await().until(() -> session.state() == SessionState.ACTIVE);
	}

}
