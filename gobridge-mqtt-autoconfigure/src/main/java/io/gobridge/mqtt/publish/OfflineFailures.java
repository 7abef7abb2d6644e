package io.gobridge.mqtt.publish;

import java.util.function.BooleanSupplier;

/**
 * Distinguishes the publishes and requests that failed for lack of a connection from
 * those that a connected broker or responder left unanswered. Internal.
 */
public final class OfflineFailures {

	private OfflineFailures() {
	}

	/**
	 * Returns whether a publish or request failed for lack of a connection.
	 * @param failure any exception; its causes are not examined
	 * @return whether it may succeed once the session is connected
	 */
	public static boolean contains(Throwable failure) {
		if (failure instanceof MqttPublishException publish) {
			return publish.offline || publish.getKind() == MqttPublishException.Kind.STOPPED;
		}
		return failure instanceof MqttRequestException request
				&& (request.offline || request.getKind() == MqttRequestException.Kind.SESSION_LOST
						|| request.getKind() == MqttRequestException.Kind.STOPPED);
	}

	/**
	 * Records whether the session lacked a connection while a publish waited.
	 * @param failure a failure that has not been thrown yet
	 * @param offline whether the session lacked a connection
	 * @return the failure
	 */
	public static MqttPublishException mark(MqttPublishException failure, boolean offline) {
		failure.offline = offline;
		return failure;
	}

	/**
	 * Records that the message of a failed durable publish stays in the outbox.
	 * @param failure a failure that has not been thrown yet
	 * @param outboxOffline whether the outbox's session lacks a connection at the moment
	 * @return the failure
	 */
	public static MqttPublishException markStored(MqttPublishException failure, BooleanSupplier outboxOffline) {
		failure.outboxOffline = outboxOffline;
		return failure;
	}

	/**
	 * Returns whether a failed publish is stored and its session still has no connection.
	 * @param failure any exception; its causes are not examined
	 * @return whether repeating it now would only store another copy
	 */
	public static boolean waitsInOutbox(Throwable failure) {
		return failure instanceof MqttPublishException publish && publish.outboxOffline != null
				&& publish.outboxOffline.getAsBoolean();
	}

}
