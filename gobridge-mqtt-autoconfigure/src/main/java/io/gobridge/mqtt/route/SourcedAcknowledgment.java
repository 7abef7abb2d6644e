package io.gobridge.mqtt.route;

import io.gobridge.mqtt.message.Acknowledgment;

/**
 * An acknowledgement that knows whether the source of its message still expects it. The
 * source is the broker or the inbox. Internal.
 */
public interface SourcedAcknowledgment extends Acknowledgment {

	/**
	 * Whether the message came at QoS 0 and not through the inbox.
	 * @return whether neither the broker nor the inbox could deliver the message again
	 */
	boolean isAtMostOnce();

	/**
	 * Whether the inbox or the broker still waits for this acknowledgement. The broker
	 * waits only on the connection that delivered the message.
	 * @return whether acknowledging the message still has an effect
	 */
	boolean isOwed();

}
