package io.gobridge.mqtt.router.settlement;

/**
 * The messages of one held order key, which stay on disk in the inbox while the route
 * handles other keys. {@link Settlement#hold} returns the same instance for a key until
 * that instance is resumed or {@linkplain #isVoid void}. Safe for any thread; no method
 * blocks.
 */
public interface ParkedMessages {

	/** The topic, or the values of the variables that order the route. */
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
	 * key's later messages follow once the route is done with the oldest message. If the
	 * key is held again instead, the key gets a new {@code ParkedMessages}. Only the
	 * first call has an effect.
	 */
	void resume();

	/**
	 * Whether this object is obsolete, and will not bring its message to a handler. That
	 * can happen before or after {@link #resume()}, in these cases:
	 * <ul>
	 * <li>The message has expired, was damaged on disk, or was acknowledged manually.
	 * <li>An older message of the key was held after the resume.
	 * <li>The route was removed, or the session has stopped.
	 * </ul>
	 */
	boolean isVoid();

	/**
	 * Sets an action that runs once when this object becomes {@linkplain #isVoid void},
	 * on the session thread. The action also runs if the object is void already, but not
	 * after the session thread has ended.
	 */
	void whenVoid(Runnable action);

}
