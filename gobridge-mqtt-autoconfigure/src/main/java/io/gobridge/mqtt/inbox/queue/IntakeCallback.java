package io.gobridge.mqtt.inbox.queue;

/**
 * Tells the source of a message, usually the broker connection, whether the inbox has
 * stored the message.
 */
public interface IntakeCallback {

	/** The sequence number that is reported for a message that was not stored. */
	long NOT_STORED = 0;

	/**
	 * Whether the message need not be stored, because its source will send it again, as
	 * after a lost connection.
	 */
	boolean isStale();

	/**
	 * Called just before the inbox writes the message. Returns {@code false} if the
	 * message must not be written.
	 */
	boolean claim();

	/**
	 * Reports the message's sequence number before a reader can get the message, or
	 * {@link #NOT_STORED} if the inbox does not store it. Called once by each inbox that
	 * is given the message.
	 */
	default void numbered(long sequence) {
	}

	/**
	 * Called when the message is durable, or when it has no recipient left and so need
	 * not be stored.
	 */
	void stored();

	/** Called if the inbox was closed before it could store the message. */
	void refused();

}
