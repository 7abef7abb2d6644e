package io.gobridge.mqtt.router.dispatch;

/**
 * A resource that is opened before a handler is called, and closed when the call ends.
 */
public interface CallScope extends AutoCloseable {

	CallScope NONE = () -> {
	};

	@Override
	void close();

}
