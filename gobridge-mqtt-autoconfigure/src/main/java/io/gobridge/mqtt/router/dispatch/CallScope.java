package io.gobridge.mqtt.router.dispatch;

/**
 * A resource that is opened before a handler is called, and closed when the call ends.
 */
public interface CallScope extends AutoCloseable {

	CallScope NONE = () -> {
	};

	/** The call continues without its thread, and another thread closes the scope. */
	default void leaveThread() {
	}

	@Override
	void close();

}
