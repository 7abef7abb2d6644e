package io.gobridge.mqtt.publish;

/**
 * How a request ended, for counting.
 */
public enum RequestOutcome {

	/** A reply came and was converted. */
	SUCCESS,

	/** See {@link MqttRequestException.Kind#INVALID}. */
	INVALID,

	/** See {@link MqttRequestException.Kind#NOT_PUBLISHED}. */
	NOT_PUBLISHED,

	/** See {@link MqttRequestException.Kind#NOT_SUBSCRIBED}. */
	NOT_SUBSCRIBED,

	/** See {@link MqttRequestException.Kind#TIMEOUT}. */
	TIMEOUT,

	/** See {@link MqttRequestException.Kind#SESSION_LOST}. */
	SESSION_LOST,

	/** See {@link MqttRequestException.Kind#ERROR_REPLY}. */
	ERROR_REPLY,

	/** See {@link MqttRequestException.Kind#UNREADABLE_REPLY}. */
	UNREADABLE_REPLY,

	/** See {@link MqttRequestException.Kind#STOPPED}. */
	STOPPED,

	/** The application ended the future itself. */
	CANCELLED;

	/** Each kind of failure has the outcome of the same name. */
	static RequestOutcome of(MqttRequestException.Kind kind) {
		return valueOf(kind.name());
	}

}
