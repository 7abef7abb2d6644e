package io.gobridge.mqtt.router.dispatch;

/** Ends with the call of a handler. */
public interface CallScope extends AutoCloseable {

	CallScope NONE = () -> {
	};

	@Override
	void close();

}
