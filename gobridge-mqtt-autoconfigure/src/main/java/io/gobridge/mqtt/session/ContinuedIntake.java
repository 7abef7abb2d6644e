package io.gobridge.mqtt.session;

import io.gobridge.mqtt.RunsOn;

/**
 * An {@link InboundFlow} that can keep storing messages in its inbox while its session
 * stops. The stop then has two separate steps: ending the handlers, and ending the
 * intake, which is the receiving of messages. Internal.
 */
@RunsOn(RunsOn.Kind.SESSION)
public interface ContinuedIntake {

	/**
	 * Whether the session has an inbox, and so keeps receiving while it stops. If not, no
	 * other method of this interface is called.
	 */
	boolean keepsReceiving();

	/**
	 * Lets the running handlers finish, and starts no new calls. Incoming messages are
	 * still stored and acknowledged.
	 */
	void finishHandlers();

	/**
	 * Whether no handler runs, and no message that was given to a handler is still
	 * unfinished.
	 */
	boolean areHandlersIdle();

	/**
	 * Interrupts the handlers that still run. If an interrupted handler finishes its
	 * message anyway, the message is still recorded as handled.
	 */
	void interruptHandlers();

	/**
	 * Stops accepting QoS 1 and QoS 2 messages, so the broker keeps them. QoS 0 messages
	 * are stored until the connection ends, since the broker would not send them again.
	 */
	void closeIntake();

	/**
	 * Whether all accepted QoS 1 and QoS 2 messages are stored and acknowledged, except
	 * messages that the inbox cannot store.
	 */
	boolean isIntakeIdle();

}
