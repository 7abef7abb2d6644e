package io.gobridge.mqtt.message;

import org.jspecify.annotations.Nullable;

/**
 * A delivery that can come from an operator's replay of the inbox. Internal.
 */
public interface Replayable {

	/** The number of the replay of a message that is not being replayed. */
	long NO_REPLAY = 0;

	/**
	 * The response topic of a replayed request. What is published to it, or below it, is
	 * discarded, so that no kind of responder fails and none answers twice.
	 */
	String NOWHERE = "$gobridge/replayed";

	/** The number that is unique to this delivery's replay, or {@link #NO_REPLAY}. */
	long replay();

	/** The number of the replay to which a delivery belongs, or {@link #NO_REPLAY}. */
	static long replayOf(MqttDelivery delivery) {
		return switch (delivery) {
			case Replayable replayable -> replayable.replay();
			case DeliveryView view -> replayOf(view.original());
			default -> NO_REPLAY;
		};
	}

	/** Whether a topic stems from the response topic of a replayed request. */
	static boolean isNowhere(@Nullable String topic) {
		return topic != null && topic.startsWith(NOWHERE);
	}

	/** Why the replays of a route must not get a message that it has settled. */
	enum LeftOut {

		/** It is a copy of a handled message, or has expired. */
		DROPPED,

		/** It has become a dead letter or a stored retry. */
		MOVED

	}

}
