package io.gobridge.mqtt.session;

/**
 * Records whether new messages got through on one connection, in either direction. If so,
 * reconnecting soon after it is lost is worthwhile. Thread-safe. Internal.
 */
public final class ConnectionProgress {

	private volatile boolean newMessage;

	/** The packet identifier of the first message that we acknowledged, or 0. */
	private volatile int firstAcknowledged;

	/** Records that a message got through for the first time. */
	public void newMessage() {
		// Test the flag first, to avoid a volatile write for every message.
		if (!this.newMessage) {
			this.newMessage = true;
		}
	}

	/**
	 * Records that we have acknowledged a message.
	 * @param packetId the message's packet identifier
	 * @param repeated whether the broker marked the message as redelivered or retained
	 */
	public void acknowledged(int packetId, boolean repeated) {
		if (this.firstAcknowledged == 0) {
			this.firstAcknowledged = packetId;
		}
		if (!repeated) {
			newMessage();
		}
	}

	/**
	 * Returns whether this connection has made progress. After a lost connection, a
	 * broker marks its whole window as redelivered, including messages that never
	 * arrived. A redelivered message may thus be new to us, and counts as progress. The
	 * exception is a connection whose first acknowledged packet identifier is the same as
	 * on the previous connection: the broker has then just repeated the same messages.
	 * @param previous the progress of the previous connection
	 * @return whether new messages got through on this connection
	 */
	public boolean isBeyond(ConnectionProgress previous) {
		return this.newMessage || (this.firstAcknowledged != 0 && this.firstAcknowledged != previous.firstAcknowledged);
	}

}
