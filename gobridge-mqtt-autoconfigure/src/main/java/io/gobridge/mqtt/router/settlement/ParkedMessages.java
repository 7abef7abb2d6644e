package io.gobridge.mqtt.router.settlement;

/**
 * A hold on an order key (normally a topic), whose messages stay on disk in the inbox
 * while the route handles other keys. {@link Settlement#hold} returns the same instance
 * for a key until it is resumed or {@linkplain #isVoid void}. Safe for any thread; no
 * method blocks.
 */
public interface ParkedMessages {

	/** The topic, or the value of {@code orderBy}. */
	String key();

	/**
	 * How many messages of the key wait, as far as the route has read its backlog. The
	 * failed message is included, and so are the messages that are being delivered after
	 * {@link #resume()}.
	 */
	long waiting();

	/**
	 * Delivers the key's oldest message again, ahead of the unread backlog and even if
	 * the route is at its limit of unfinished messages. The new delivery keeps the
	 * attempt counts and the failure history ({@link DeliveryProgress#heldWith()}). The
	 * key's later messages follow once the route is done with it; it may also be held
	 * again, with a new {@code ParkedMessages}. Only the first call has an effect.
	 */
	void resume();

	/**
	 * Whether the message will not reach a handler through this hold, before or after
	 * {@link #resume()}: it has expired, was damaged on disk or was acknowledged
	 * manually, an older message of its key was held after the resume, the route was
	 * removed, or the session has stopped.
	 */
	boolean isVoid();

	/**
	 * Sets an action that runs once when the hold becomes void, on the session thread. It
	 * also runs if the hold is void already, but not after the session thread has ended.
	 */
	void whenVoid(Runnable action);

}
