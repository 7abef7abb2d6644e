package io.gobridge.mqtt.session.lifecycle;

import java.net.SocketTimeoutException;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.runtime.TagValue;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.Disconnection;
import org.jspecify.annotations.Nullable;

/**
 * How a connection attempt ended, as meters count it.
 */
public enum ConnectOutcome implements TagValue {

	/** CONNACK with success. */
	SUCCESS,

	/** CONNACK with an error code. */
	REFUSED,

	/** No connection to the broker. */
	UNREACHABLE,

	/** No answer in time. */
	TIMEOUT,

	/** The TLS handshake failed. */
	TLS,

	/** There were no credentials, or no TLS material, to connect with. */
	CREDENTIALS,

	/** The record of the session could not be read. */
	STORE,

	/** The broker answered with something that MQTT does not allow. */
	PROTOCOL;

	/**
	 * Classifies by kind and type of exception, never by the text of a message.
	 */
	static ConnectOutcome of(Disconnection reason) {
		return switch (reason.kind()) {
			case REFUSED, SERVER_DISCONNECT -> REFUSED;
			case TLS_FAILED -> TLS;
			case NO_CREDENTIALS -> CREDENTIALS;
			case STORE_FAILED -> STORE;
			case PROTOCOL_ERROR -> PROTOCOL;
			case KEEP_ALIVE_TIMEOUT -> TIMEOUT;
			case UNREACHABLE, LOST, CLOSED -> isTimeout(reason.cause()) ? TIMEOUT : UNREACHABLE;
		};
	}

	private static boolean isTimeout(@Nullable Throwable cause) {
		return ConnectionFailure.isCausedBy(cause, SocketTimeoutException.class)
				|| ConnectionFailure.isCausedBy(cause, TimeoutException.class);
	}

}
