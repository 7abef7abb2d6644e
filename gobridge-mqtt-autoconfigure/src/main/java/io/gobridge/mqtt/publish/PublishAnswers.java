package io.gobridge.mqtt.publish;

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
		if (ReasonCodes.isError(reasonCode)) {
			end(this.inFlight.refused(packetId), PublishAnswer.PUBREC, packetId, reasonCode, reasonString);
		}
		else if (!this.inFlight.received(packetId, reasonCode, reasonString)) {
			unexpected(PublishAnswer.PUBREC, packetId);
		}
		else if (connected != null) {
			connected.connection().pubRel(packetId);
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
