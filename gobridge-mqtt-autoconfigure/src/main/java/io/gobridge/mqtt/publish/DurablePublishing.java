package io.gobridge.mqtt.publish;

import java.time.Duration;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * Port for storing messages before they are sent. Thread-safe.
 */
public interface DurablePublishing {

	/**
	 * Whether messages at QoS 1 and 2 are durable if their options do not say.
	 * @return whether they are
	 */
	boolean byDefault();

	/**
	 * Stores a message and has it sent. Never throws.
	 * @param publish the message, at QoS 1 or 2
	 * @param timeout how long to wait for the answer of the broker, {@code null} for the
	 * timeout of the session; the message itself has no time limit
	 * @param result notified of what happens to the message
	 */
	void publish(OutboundPublish publish, @Nullable Duration timeout, DurableResult result);

	/**
	 * A durable message was refused before it got here. If the calling thread has a
	 * transaction that would have stored it, that transaction must not commit without it.
	 * @param refusal why
	 */
	void refused(MqttPublishException refusal);

	/**
	 * The same for a message that a route may publish again.
	 * @param refusal why
	 * @param result tells whether the message is lost; the caller gives it the refusal
	 */
	default void refused(MqttPublishException refusal, DurableResult result) {
		refused(refusal);
	}

	/**
	 * For a session without an outbox: refuses every message.
	 * @param session the name of the session
	 * @return the port
	 */
	static DurablePublishing none(String session) {
		return none(KeyPrefix.ofConfigured(session), Losses.unobserved());
	}

	/**
	 * Like {@link #none(String)}, and reports each refusal.
	 * @param keys name the session and its keys
	 * @param losses those of the session
	 * @return something that refuses every durable publish
	 */
	static DurablePublishing none(KeyPrefix keys, Losses losses) {
		return new DurablePublishing() {

			@Override
			public boolean byDefault() {
				return false;
			}

			@Override
			public void publish(OutboundPublish publish, @Nullable Duration timeout, DurableResult result) {
				MqttPublishException refusal = MqttPublishException.of(Kind.NOT_STORED, publish.topic(),
						"is durable, but session '" + keys.session() + "' has no outbox; set " + keys.common()
								+ "publish.outbox.store to embedded or jdbc" + Remedies.UNLESS_SHARED,
						false, null);
				result.ifLost(() -> losses.addAndLog(Loss.PUBLISH_FAILED, refusal.getMessage()));
				result.refuse(refusal);
			}

			@Override
			public void refused(MqttPublishException refusal) {
				losses.addAndLog(Loss.PUBLISH_FAILED, null);
			}

			@Override
			public void refused(MqttPublishException refusal, DurableResult result) {
				result.ifLost(() -> refused(refusal));
			}

		};
	}

}
