package io.gobridge.mqtt.route;

import io.gobridge.mqtt.message.Acknowledgment;

/** An acknowledgement that knows whether anything waits for it. Internal. */
public interface SourcedAcknowledgment extends Acknowledgment {

	/**
	 * Whether the message came at QoS 0 and not through the inbox.
	 * @return whether it has no other copy
	 */
	boolean isAtMostOnce();

	/**
	 * Whether its source still waits for it: the inbox, or the broker on the connection
	 * that delivered the message.
	 * @return whether settling has an effect
	 */
	boolean isOwed();

}
