package io.gobridge.mqtt.outbox;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * A failure as the sending instance reports it to the publishing one: kind, reason code
 * and reason string.
 */
final class StoredFailure {

	/** For a message whose row is gone without a receipt. It is never stored. */
	static final String VANISHED = "vanished";

	private static final int MAX_REASON = 1000;

	private StoredFailure() {
	}

	static String encode(MqttPublishException failure) {
		String reason = failure.getReasonString();
		String text = (reason != null) ? reason.replace('\0', ' ') : "";
		return failure.getKind().name() + " " + failure.getReasonCode() + " "
				+ text.substring(0, Math.min(MAX_REASON, text.length()));
	}

	static MqttPublishException decode(String topic, String stored) {
		if (VANISHED.equals(stored)) {
			return MqttPublishException.of(Kind.UNCERTAIN, topic,
					"has left the outbox without a confirmation. The "
							+ "database may have lost its commit, as in a failover: publish it again if it must arrive",
					true, null);
		}
		String[] parts = stored.split(" ", 3);
		int code = Integer.parseInt(parts[1]);
		@Nullable String reason = parts[2].isEmpty() ? null : parts[2];
		if (code != MqttPublishException.NO_REASON_CODE) {
			return MqttPublishException.refused(topic, code, reason);
		}
		return MqttPublishException.of(kind(parts[0]), topic, "was given up by the instance that has sent it", true,
				null);
	}

	private static Kind kind(String name) {
		for (Kind kind : Kind.values()) {
			if (kind.name().equals(name)) {
				return kind;
			}
		}
		// From a later version.
		return Kind.UNCERTAIN;
	}

}
