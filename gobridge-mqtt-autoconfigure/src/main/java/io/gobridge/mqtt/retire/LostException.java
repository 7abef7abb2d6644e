package io.gobridge.mqtt.retire;

import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ReasonCodes;

/**
 * There is no connection any more, or there was none.
 */
final class LostException extends Exception {

	private static final long serialVersionUID = 1L;

	private static final int SERVER_BUSY = 0x89;

	private final transient Disconnection reason;

	private final boolean connected;

	/**
	 * Creates it.
	 * @param connected whether the broker had accepted the connection
	 */
	LostException(Disconnection reason, boolean connected) {
		super(reason.message());
		this.reason = reason;
		this.connected = connected;
	}

	/** Whether another client has connected with the same client identifier. */
	boolean isTakeover() {
		return this.reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& this.reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
	}

	/** Whether it is unlikely to be accepted later. */
	boolean isRefused() {
		return switch (this.reason.kind()) {
			case REFUSED, TLS_FAILED, NO_CREDENTIALS -> true;
			default -> false;
		};
	}

	/** Whether the broker is away, or says that it cannot serve yet. */
	boolean isOutage() {
		return switch (this.reason.kind()) {
			case UNREACHABLE -> true;
			case REFUSED ->
				this.reason.reasonCode() == ReasonCodes.SERVER_UNAVAILABLE || this.reason.reasonCode() == SERVER_BUSY;
			default -> false;
		};
	}

	/** Whether the broker does not speak this version of MQTT. */
	boolean isOfProtocol() {
		return this.reason.kind() == Disconnection.Kind.REFUSED
				&& this.reason.reasonCode() == ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION;
	}

	/** Whether the broker had accepted the connection. */
	boolean wasConnected() {
		return this.connected;
	}

	/** Whether the broker has closed the connection without a word. */
	boolean isCut() {
		return this.connected && this.reason.kind() == Disconnection.Kind.LOST;
	}

}
