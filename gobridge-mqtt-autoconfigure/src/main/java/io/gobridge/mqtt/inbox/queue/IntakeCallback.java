package io.gobridge.mqtt.inbox.queue;

/** What the source of a message is owed while the inbox stores it. */
public interface IntakeCallback {

	/** No record has this sequence number. */
	long NOT_STORED = 0;

	/** Whether the source has taken the message back. */
	boolean isStale();

	/** The inbox is about to write the message; {@code false} if it must not. */
	boolean claim();

	/**
	 * Tells its sequence number before a reader can get it, or {@link #NOT_STORED} when
	 * the inbox lets it go without one. Called once by each inbox that has it.
	 */
	default void numbered(long sequence) {
	}

	/** The message is on the disk, or nobody wants it any more. */
	void stored();

	/** The inbox was closed before it could store the message. */
	void refused();

}
