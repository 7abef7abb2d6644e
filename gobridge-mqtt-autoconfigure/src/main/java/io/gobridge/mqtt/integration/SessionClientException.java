package io.gobridge.mqtt.integration;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.session.Disconnection;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.common.MqttException;

/**
 * A failure of a session, for callers of Paho's interfaces. Paho's own messages only
 * depend on the reason code, and would not say what happened here.
 */
final class SessionClientException extends MqttException {

	private static final long serialVersionUID = 1L;

	private final String text;

	private SessionClientException(int reasonCode, String text, Throwable cause) {
		super(reasonCode, cause);
		this.text = text;
	}

	private SessionClientException(int reasonCode, String text) {
		super(reasonCode);
		this.text = text;
	}

	static SessionClientException of(Throwable failure) {
		Throwable cause = Futures.unwrap(failure);
		boolean refused = cause instanceof MqttPublishException publish
				&& publish.getKind() == MqttPublishException.Kind.REFUSED;
		return new SessionClientException(
				refused ? ((MqttPublishException) cause).getReasonCode() : REASON_CODE_CLIENT_EXCEPTION,
				String.valueOf(cause.getMessage()), cause);
	}

	/** With the reason code that Paho has for a connection that ends this way. */
	static SessionClientException lost(Disconnection reason) {
		int reasonCode = switch (reason.kind()) {
			case KEEP_ALIVE_TIMEOUT -> MqttClientException.REASON_CODE_CLIENT_TIMEOUT;
			case SERVER_DISCONNECT -> MqttClientException.REASON_CODE_SERVER_DISCONNECTED;
			default -> MqttClientException.REASON_CODE_CONNECTION_LOST;
		};
		Throwable cause = reason.cause();
		return (cause != null) ? new SessionClientException(reasonCode, reason.message(), cause)
				: new SessionClientException(reasonCode, reason.message());
	}

	static SessionClientException timeout(long millis, String what) {
		return new SessionClientException(MqttClientException.REASON_CODE_CLIENT_TIMEOUT,
				"No answer to " + what + " within " + millis + " ms; the session keeps trying");
	}

	static SessionClientException interrupted(String what) {
		return new SessionClientException(REASON_CODE_CLIENT_EXCEPTION, "Interrupted while waiting for " + what);
	}

	static SessionClientException connected() {
		return new SessionClientException(MqttClientException.REASON_CODE_CLIENT_CONNECTED,
				"The session connects by itself, and cannot be told to");
	}

	@Override
	public String getMessage() {
		return this.text;
	}

}
