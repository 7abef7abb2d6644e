package io.gobridge.mqtt.router.dispatch;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.deadletter.UnnotedRedriveException;
import io.gobridge.mqtt.message.MqttDelivery;

/** Is told of the messages that a route handles, and that do not come from the inbox. */
public interface ReplayRecorder {

	/** Records nothing, for a session that keeps no messages for replays. */
	ReplayRecorder NONE = new ReplayRecorder() {
	};

	/** The route gets a QoS 0 message that the inbox does not store. */
	default void bypasses(MqttDelivery message) {
	}

	/**
	 * The route has handled a dead letter or stored retry.
	 * @return completes when its record may be deleted; fails with an
	 * {@link UnnotedRedriveException}
	 */
	default CompletableFuture<Void> redriven(MqttDelivery message) {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Tries again to store the notes that have failed.
	 * @return {@code false} if the inbox is closed, and has lost them
	 */
	default CompletableFuture<Boolean> storeNotes() {
		return CompletableFuture.completedFuture(true);
	}

}
