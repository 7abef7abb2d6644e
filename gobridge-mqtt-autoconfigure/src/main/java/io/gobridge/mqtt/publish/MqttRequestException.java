package io.gobridge.mqtt.publish;

import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * A request got no usable reply. If its message could not be published, the cause is an
 * {@link MqttPublishException}. The message contains topics, reason codes and limits,
 * never a payload.
 */
public final class MqttRequestException extends RuntimeException {

	/**
	 * The user property that marks a reply as an error. Its value says what went wrong.
	 */
	public static final String ERROR_PROPERTY = "gobridge-error";

	private final Kind kind;

	private final String topic;

	private final int reasonCode;

	private final @Nullable String error;

	private final boolean outcomeUnknown;

	/** Set before it is thrown; see {@link OfflineFailures}. */
	boolean offline;

	private MqttRequestException(Kind kind, String topic, String why, int reasonCode, @Nullable String error,
			boolean outcomeUnknown, @Nullable Throwable cause) {
		super("A request to '" + PublishSyntax.quoted(topic) + "' failed: " + why, cause);
		this.kind = kind;
		this.topic = topic;
		this.reasonCode = reasonCode;
		this.error = error;
		this.outcomeUnknown = outcomeUnknown;
	}

	static MqttRequestException of(Kind kind, String topic, String why, boolean outcomeUnknown) {
		return new MqttRequestException(kind, topic, why, MqttPublishException.NO_REASON_CODE, null, outcomeUnknown,
				null);
	}

	static MqttRequestException notPublished(String topic, Throwable failure) {
		if (!(failure instanceof MqttPublishException publish)) {
			return new MqttRequestException(Kind.NOT_PUBLISHED, topic, "it could not be published",
					MqttPublishException.NO_REASON_CODE, null, false, failure);
		}
		Kind kind = switch (publish.getKind()) {
			case INVALID -> Kind.INVALID;
			case TIMEOUT -> Kind.TIMEOUT;
			case STOPPED -> Kind.STOPPED;
			default -> Kind.NOT_PUBLISHED;
		};
		return new MqttRequestException(kind, topic, String.valueOf(publish.getMessage()), publish.getReasonCode(),
				null, publish.isOutcomeUnknown(), publish);
	}

	static MqttRequestException notSubscribed(String topic, String replyTopic, int reasonCode, @Nullable String reason,
			boolean outcomeUnknown) {
		String code = (reasonCode != MqttPublishException.NO_REASON_CODE) ? " with " + ReasonCodes.describe(reasonCode)
				: "";
		return new MqttRequestException(Kind.NOT_SUBSCRIBED, topic,
				"the subscription to the reply topic '" + PublishSyntax.quoted(replyTopic) + "' was refused" + code
						+ ((reason != null) ? " (" + TopicNames.printable(reason) + ")" : ""),
				reasonCode, null, outcomeUnknown, null);
	}

	static MqttRequestException errorReply(String topic, String error) {
		return new MqttRequestException(Kind.ERROR_REPLY, topic,
				"the reply says " + TopicNames.printable(error) + " in the user property " + ERROR_PROPERTY,
				MqttPublishException.NO_REASON_CODE, error, false, null);
	}

	static MqttRequestException unreadable(String topic, Throwable cause) {
		return new MqttRequestException(Kind.UNREADABLE_REPLY, topic, "the reply cannot be read: " + cause.getMessage(),
				MqttPublishException.NO_REASON_CODE, null, false, cause);
	}

	/**
	 * Returns why it failed.
	 * @return the kind of failure
	 */
	public Kind getKind() {
		return this.kind;
	}

	/**
	 * Returns the topic of the request.
	 * @return the topic name
	 */
	public String getTopic() {
		return this.topic;
	}

	/**
	 * Returns the reason code of the broker's refusal, of either the message or the
	 * subscription to the reply topic.
	 * @return the reason code, 0x80 or above, or
	 * {@link MqttPublishException#NO_REASON_CODE} if it refused nothing
	 */
	public int getReasonCode() {
		return this.reasonCode;
	}

	/**
	 * Returns the error text of an error reply.
	 * @return the value of its user property {@link #ERROR_PROPERTY}, or {@code null} if
	 * there was no error reply
	 */
	public @Nullable String getError() {
		return this.error;
	}

	/**
	 * Whether the other side may have received the request and acted on it. If this is
	 * {@code false}, it has not, or it has answered.
	 * @return whether repeating the request may have the same effect twice
	 */
	public boolean isOutcomeUnknown() {
		return this.outcomeUnknown;
	}

	/**
	 * The kinds of failure.
	 */
	public enum Kind {

		/** The topic, the reply topic, an option or the payload cannot be sent. */
		INVALID,

		/** The message could not be published; the cause says why. */
		NOT_PUBLISHED,

		/** The broker refused the subscription to the reply topic. */
		NOT_SUBSCRIBED,

		/** No reply came in time. */
		TIMEOUT,

		/** The broker has lost the session, and any reply with it. */
		SESSION_LOST,

		/** The other side answered with an error. */
		ERROR_REPLY,

		/**
		 * The reply could not be converted to the response type, or there was no memory
		 * for it.
		 */
		UNREADABLE_REPLY,

		/** The session was stopped. */
		STOPPED

	}

}
