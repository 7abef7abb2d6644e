package io.gobridge.mqtt.publish;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the answers of the broker to publishes (MQTT 5, sections 3.4 to 3.7 and 4.3).
 * Unexpected answers are ignored. Guarded by the lock of {@link OutboundMessages}.
 */
final class PublishAnswers {

	private static final Logger logger = LoggerFactory.getLogger(PublishAnswers.class);

	private final InFlight inFlight;

	private final PublishResults results;

	PublishAnswers(InFlight inFlight, PublishResults results) {
		this.inFlight = inFlight;
		this.results = results;
	}

	void take(PublishAnswer kind, int packetId, int reasonCode, @Nullable String reasonString,
			@Nullable BrokerLimits connected) {
		if (reasonCode == ReasonCodes.QUOTA_EXCEEDED && connected != null) {
			this.inFlight.crowded(connected.connection());
		}
		switch (kind) {
			case PUBACK -> end(this.inFlight.acknowledged(packetId), kind, packetId, reasonCode, reasonString);
			case PUBREC -> receive(packetId, reasonCode, reasonString, connected);
			case PUBCOMP -> complete(packetId, reasonCode, reasonString);
		}
	}

	private void receive(int packetId, int reasonCode, @Nullable String reasonString,
			@Nullable BrokerLimits connected) {
		PendingPublish pending = this.inFlight.onWire(packetId, 2);
		if (connected != null && pending != null) {
			receive(pending, reasonCode, reasonString, connected.connection());
		}
		else if (connected != null && !ReasonCodes.isError(reasonCode) && this.inFlight.awaitsCompletion(packetId)) {
			connected.connection().pubRel(packetId);
		}
		else {
			unexpected(PublishAnswer.PUBREC, packetId);
		}
	}

	/**
	 * A broker that already holds the identifier drops the PUBLISH. Most answer with
	 * success, and EMQX 5 with "in use". Neither says which message it holds.
	 */
	private void receive(PendingPublish pending, int reasonCode, @Nullable String reasonString,
			BrokerConnection connection) {
		boolean inUse = reasonCode == ReasonCodes.PACKET_IDENTIFIER_IN_USE;
		if (ReasonCodes.isError(reasonCode) && !(inUse && pending.repeated)) {
			this.inFlight.refused(pending, inUse || pending.repeated);
			this.results.refused(pending, reasonCode, reasonString);
		}
		else if (pending.mistakable && pending.kept != null) {
			this.inFlight.sendAnew(pending, connection);
		}
		else {
			this.inFlight.received(pending, inUse ? ReasonCodes.SUCCESS : reasonCode, inUse ? null : reasonString,
					connection);
			if (pending.mistakable) {
				this.results.fail(pending, Kind.UNCERTAIN,
						"a connection has ended, and the broker may have taken it for an earlier message with "
								+ "the same packet identifier. Publish it again, or durably, if it must arrive");
			}
		}
	}

	private void complete(int packetId, int reasonCode, @Nullable String reasonString) {
		PendingPublish pending = this.inFlight.completed(packetId);
		if (pending != null
				&& (!ReasonCodes.isError(reasonCode) || reasonCode == ReasonCodes.PACKET_IDENTIFIER_NOT_FOUND)) {
			// A broker that no longer knows the identifier is done with the message,
			// which it had accepted with PUBREC.
			this.results.succeed(pending, pending.receivedCode, pending.receivedReason);
		}
		else {
			end(pending, PublishAnswer.PUBCOMP, packetId, reasonCode, reasonString);
		}
	}

	private void end(@Nullable PendingPublish pending, PublishAnswer kind, int packetId, int reasonCode,
			@Nullable String reasonString) {
		if (pending == null) {
			unexpected(kind, packetId);
		}
		else if (ReasonCodes.isError(reasonCode)) {
			this.results.refused(pending, reasonCode, reasonString);
		}
		else {
			this.results.succeed(pending, reasonCode, reasonString);
		}
	}

	private static void unexpected(PublishAnswer kind, int packetId) {
		logger.debug("Ignored unexpected {} for packet identifier {}", kind, packetId);
	}

}
