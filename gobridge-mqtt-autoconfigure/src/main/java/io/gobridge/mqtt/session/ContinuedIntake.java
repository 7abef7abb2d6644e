package io.gobridge.mqtt.session;

import io.gobridge.mqtt.RunsOn;

/**
 * An {@link InboundFlow} that can receive into an inbox while its session stops. Its
 * handlers and its intake then end separately.
 */
@RunsOn(RunsOn.Kind.SESSION)
public interface ContinuedIntake {

	/** Whether the session is configured for it. If not, nothing else is called. */
	boolean keepsReceiving();

	/** No further handler begins. Messages are still stored and acknowledged. */
	void finishHandlers();

	/** Whether no handler runs, and none has a message left to settle. */
	boolean areHandlersIdle();

	/** Interrupts the handlers that still run. What they settle is still recorded. */
	void interruptHandlers();

	/**
	 * Leaves further QoS 1 and QoS 2 messages to the broker. QoS 0 is stored until the
	 * connection ends, since nobody would send it again.
	 */
	void closeIntake();

	/**
	 * Whether the QoS 1 and QoS 2 messages that were taken are stored and acknowledged,
	 * as far as the inbox can store it.
	 */
	boolean isIntakeIdle();

}
