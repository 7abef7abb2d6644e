package io.gobridge.mqtt.integration;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;

/**
 * Keeps a flow from answering a replayed request. An outbound adapter fails if its topic
 * expression has no value, so the request cannot just lose its response topic, as it does
 * for a handler. The flow gets a placeholder instead, which the outbound adapters discard
 * on whichever thread they run.
 */
final class ReplayedRequests {

	private static final String NOWHERE = "$gobridge/replayed";

	private static final int NO_MATCHING_SUBSCRIBERS = 0x10;

	private ReplayedRequests() {
	}

	/** Returns the response topic that a flow gets. */
	static @Nullable String responseTopic(MqttDelivery delivery) {
		if (!Replayable.isReplayed(delivery)) {
			return delivery.responseTopic();
		}
		String received = CallDelivery.originalOf(delivery).responseTopic();
		return (received != null && !received.isEmpty()) ? NOWHERE : null;
	}

	/**
	 * Publishes a flow's message, unless it answers a replayed request. If the flow
	 * passes such a request on, the next service is not asked for an answer.
	 */
	static CompletableFuture<PublishResult> publish(MqttOperations operations, String topic, Object payload,
			PublishOptions options) {
		if (NOWHERE.equals(topic)) {
			return CompletableFuture.completedFuture(new PublishResult(topic, 0, NO_MATCHING_SUBSCRIBERS, null));
		}
		return operations.publish(topic, payload,
				NOWHERE.equals(options.responseTopic()) ? options.mutate().responseTopic(null).build() : options);
	}

}
