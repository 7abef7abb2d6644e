package io.gobridge.mqtt.publish;

import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * A publish failed. The message contains topic, reason code and limits, never the
 * payload.
 */
public final class MqttPublishException extends RuntimeException {

	/** The reason code of a failure that did not come from the broker. */
	public static final int NO_REASON_CODE = -1;

	private final Kind kind;

	private final String topic;

	private final int reasonCode;

	private final @Nullable String reasonString;

	private final boolean outcomeUnknown;

	/** Set before it is thrown; see {@link OfflineFailures}. */
	boolean offline;

	/** Set before it is thrown if the session has never been started. */
	boolean unstarted;

	/** Set by {@link OfflineFailures} if the message stays in an outbox. */
	transient @Nullable BooleanSupplier outboxOffline;

	MqttPublishException(Kind kind, String topic, String message, boolean outcomeUnknown, @Nullable Throwable cause) {
		super(message, cause);
		this.kind = kind;
		this.topic = topic;
		this.reasonCode = NO_REASON_CODE;
		this.reasonString = null;
		this.outcomeUnknown = outcomeUnknown;
	}

	private MqttPublishException(String topic, int reasonCode, @Nullable String reasonString, String advice,
			boolean resent) {
		super("The broker refused the publish to '" + LogText.escaped(topic) + "' with "
				+ ReasonCodes.describe(reasonCode)
				+ ((reasonString != null) ? " (" + TopicNames.printable(reasonString) + ")" : "") + advice);
		this.kind = Kind.REFUSED;
		this.topic = topic;
		this.reasonCode = reasonCode;
		this.reasonString = reasonString;
		this.outcomeUnknown = resent;
	}

	/**
	 * Creates a failure that did not come from the broker. For code outside this package
	 * that takes part in publishing.
	 * @param kind the kind of failure
	 * @param topic the topic name
	 * @param problem what happened to the message, as the rest of a sentence
	 * @param outcomeUnknown whether the broker may have the message all the same
	 * @param cause the cause, or {@code null}
	 * @return the failure
	 */
	public static MqttPublishException of(Kind kind, String topic, String problem, boolean outcomeUnknown,
			@Nullable Throwable cause) {
		return new MqttPublishException(kind, topic, "A message to '" + PublishSyntax.quoted(topic) + "' " + problem,
				outcomeUnknown, cause);
	}

	/**
	 * Refuses a message with something that MQTT 3.1.1 cannot carry.
	 * @param topic the topic name
	 * @param absent the name of the property
	 * @return the failure
	 */
	public static MqttPublishException onlyInMqtt5(String topic, String absent) {
		return of(Kind.INVALID, topic,
				"was not sent: it has " + absent + ", and the session speaks MQTT 3.1.1, which " + "cannot carry that",
				false, null);
	}

	/**
	 * Creates a refusal by the broker.
	 * @param topic the topic name
	 * @param reasonCode the reason code, 0x80 or above
	 * @param reasonString the reason string, or {@code null}
	 * @return the failure
	 */
	public static MqttPublishException refused(String topic, int reasonCode, @Nullable String reasonString) {
		return refused(topic, reasonCode, reasonString, "", false);
	}

	static MqttPublishException refused(String topic, int reasonCode, @Nullable String reasonString, String advice,
			boolean resent) {
		MqttPublishException refusal = new MqttPublishException(topic, reasonCode, reasonString, advice, resent);
		// A broker that validates payloads may quote them.
		return (reasonString != null) ? refusal : ValueFreeText.mark(refusal);
	}

	/**
	 * Returns why it failed.
	 * @return the kind of failure
	 */
	public Kind getKind() {
		return this.kind;
	}

	/**
	 * Returns the topic that was published to.
	 * @return the topic name
	 */
	public String getTopic() {
		return this.topic;
	}

	/**
	 * Returns the reason code of the broker.
	 * @return the reason code, 0x80 or above, or {@link #NO_REASON_CODE} if the broker
	 * sent none
	 */
	public int getReasonCode() {
		return this.reasonCode;
	}

	/**
	 * Returns the reason string of the broker.
	 * @return the reason string, or {@code null}
	 */
	public @Nullable String getReasonString() {
		return this.reasonString;
	}

	/**
	 * Whether the broker may have received the message after all: it was sent but not
	 * answered. If this is {@code false}, the broker has not accepted the message, and
	 * publishing it again cannot create a duplicate.
	 * @return whether the broker may have accepted the message
	 */
	public boolean isOutcomeUnknown() {
		return this.outcomeUnknown;
	}

	/**
	 * The kinds of failure.
	 */
	public enum Kind {

		/** The broker answered with a reason code of 0x80 or above. */
		REFUSED,

		/** The message is over a limit of the broker or of MQTT. Nothing was sent. */
		LIMIT,

		/** The topic, a property or the payload cannot be sent. Nothing was sent. */
		INVALID,

		/** The timeout passed before the broker answered. */
		TIMEOUT,

		/**
		 * The message expiry passed before it could be sent, or sent again after a
		 * connection had ended.
		 */
		EXPIRED,

		/**
		 * There was no room in the publish buffer, or in front of the embedded outbox.
		 * Nothing was sent.
		 */
		BUFFER_FULL,

		/**
		 * Whether the broker has the message is unknown, and it is not sent again. Either
		 * several connections in a row ended before the broker answered, or its answer at
		 * QoS 2 may have meant an earlier message, or the database of the outbox has lost
		 * it.
		 */
		UNCERTAIN,

		/**
		 * The session was stopped. Messages in the outbox are sent after the next start.
		 */
		STOPPED,

		/** The outbox holds {@code publish.outbox.max-records} messages. */
		OUTBOX_FULL,

		/**
		 * A durable message could not be stored: there is no outbox, its store failed, or
		 * the calling thread must not wait for it. Nothing was sent.
		 */
		NOT_STORED,

		/** The transaction that stored it was rolled back. Nothing was sent. */
		ROLLED_BACK

	}

}
