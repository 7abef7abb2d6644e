package io.gobridge.mqtt.application;

import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import static org.awaitility.Awaitility.await;

/** Waits for a session of an application. */
public final class SessionAwait {

	private SessionAwait() {
	}

	public static void awaitActive(MqttSession session) {
		await().until(() -> session.state() == SessionState.ACTIVE);
	}

}
