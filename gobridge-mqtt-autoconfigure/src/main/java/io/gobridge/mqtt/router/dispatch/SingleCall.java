package io.gobridge.mqtt.router.dispatch;

import io.gobridge.mqtt.message.Acknowledgment;

/** A handler attempt with one message, which it can settle. */
interface SingleCall extends HandlerCall, Acknowledgment {

	/** What the interceptors said when {@link #skips()} asked them. */
	Interception interception();

	/**
	 * The route has handled the message before: settles it, without counting it as
	 * handled.
	 */
	void duplicate();

}
