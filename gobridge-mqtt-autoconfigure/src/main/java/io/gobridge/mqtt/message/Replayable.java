package io.gobridge.mqtt.message;

/**
 * A delivery that can come from an operator's replay of the inbox. Internal.
 */
public interface Replayable {

	/** The number of the replay of a message that is not being replayed. */
	long NO_REPLAY = 0;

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

	/** Whether a delivery belongs to a replay. */
	static boolean isReplayed(MqttDelivery delivery) {
		return replayOf(delivery) != NO_REPLAY;
	}

}
