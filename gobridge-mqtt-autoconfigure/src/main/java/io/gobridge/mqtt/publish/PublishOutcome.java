package io.gobridge.mqtt.publish;

/**
 * How a publish ended, for counting.
 */
public enum PublishOutcome {

	/** Sent at QoS 0, or accepted by the broker. */
	SUCCESS,

	/** Accepted by the broker, which said that nobody is subscribed (0x10). */
	NO_MATCHING_SUBSCRIBERS,

	/** See {@link MqttPublishException.Kind#REFUSED}. */
	REFUSED,

	/** See {@link MqttPublishException.Kind#LIMIT}. */
	LIMIT,

	/** See {@link MqttPublishException.Kind#INVALID}. */
	INVALID,

	/** See {@link MqttPublishException.Kind#TIMEOUT}. */
	TIMEOUT,

	/** See {@link MqttPublishException.Kind#EXPIRED}. */
	EXPIRED,

	/** See {@link MqttPublishException.Kind#BUFFER_FULL}. */
	BUFFER_FULL,

	/** See {@link MqttPublishException.Kind#UNCERTAIN}. */
	UNCERTAIN,

	/** See {@link MqttPublishException.Kind#STOPPED}. */
	STOPPED,

	/** See {@link MqttPublishException.Kind#OUTBOX_FULL}. */
	OUTBOX_FULL,

	/** See {@link MqttPublishException.Kind#NOT_STORED}. */
	NOT_STORED,

	/** See {@link MqttPublishException.Kind#ROLLED_BACK}. */
	ROLLED_BACK,

	/**
	 * The application completed the future itself before the message was sent, or the
	 * request that it belonged to has ended.
	 */
	CANCELLED;

	/** Each kind of failure has the outcome of the same name. */
	static PublishOutcome of(MqttPublishException.Kind kind) {
		return valueOf(kind.name());
	}

	static PublishOutcome of(PublishResult result) {
		return result.matchedSubscribers() ? SUCCESS : NO_MATCHING_SUBSCRIBERS;
	}

}
