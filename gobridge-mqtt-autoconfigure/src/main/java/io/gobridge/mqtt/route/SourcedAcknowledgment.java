package io.gobridge.mqtt.route;

import io.gobridge.mqtt.message.Acknowledgment;

/** An acknowledgement that knows whether anything waits for it. Internal. */
public interface SourcedAcknowledgment extends Acknowledgment {

	/**
	 * Whether the message came at QoS 0 and not through the inbox.
	 * @return whether it has no other copy
	 */
	boolean isAtMostOnce();

}
