package io.gobridge.mqtt.outbox;

/**
 * Wraps the outbox of each session. Internal. The test support registers a decorator as a
 * bean.
 */
@FunctionalInterface
public interface OutboxDecorator {

	/**
	 * Wraps an outbox.
	 * @param session the name of the session
	 * @param outbox its configured outbox
	 * @return the outbox to use
	 */
	Outbox decorate(String session, Outbox outbox);

}
