package io.gobridge.mqtt.inbox.queue;

/** What the source of a message is owed while the inbox stores it. */
public interface IntakeCallback {

	/** Whether the source has taken the message back. */
	boolean isStale();

	/** The inbox is about to write the message; {@code false} if it must not. */
	boolean claim();

	/** The message is on the disk, or nobody wants it any more. */
	void stored();

	/** The inbox was closed before it could store the message. */
	void refused();

}
