package io.gobridge.mqtt.router.settlement;

/**
 * Snapshot of the QoS 1 and QoS 2 traffic on a connection.
 *
 * @param load how busy the connection is
 * @param packets how many packets have arrived; tells whether any came between two
 * snapshots
 * @param burst whether the connection has ever had a burst that may have used up our
 * Receive Maximum
 * @param inFlight how many received messages still occupy the broker's window
 * @param receiveMaximum our Receive Maximum
 */
public record InboundActivity(Load load, long packets, boolean burst, int inFlight, int receiveMaximum) {

	/**
	 * Whether the connection is idle, which shows that the broker has no queued messages.
	 * Light traffic does not show that: brokers do not disclose their window, and it may
	 * be as small as one message.
	 */
	public boolean isIdle() {
		return this.load == Load.IDLE;
	}

	/**
	 * How busy a connection is.
	 */
	public enum Load {

		/** Nothing has arrived or been unacknowledged for about a second. */
		IDLE,

		/** Messages arrive and are acknowledged promptly. */
		FLOWING,

		/** Messages are unacknowledged. */
		BUSY,

		/** Unacknowledged messages appear to keep the broker from sending. */
		BLOCKED

	}

}
