package io.gobridge.mqtt.broker;

/**
 * A real broker on a free loopback port. It keeps its port, and whatever it stores, until
 * it is closed.
 */
public interface TestBroker extends AutoCloseable {

	int port();

	default String url() {
		return "mqtt://" + Ports.LOOPBACK + ":" + port();
	}

	/**
	 * Starts the broker again after {@link #stop()} or {@link #kill()}.
	 */
	void start();

	/**
	 * Stops the broker in an orderly way.
	 */
	void stop();

	/**
	 * Ends the broker at once (SIGKILL), where it is a process of its own.
	 */
	default void kill() {
		throw new UnsupportedOperationException("This broker runs in the virtual machine of the tests");
	}

	default void restart() {
		stop();
		start();
	}

	/**
	 * What the broker has logged since its first start, where it is a process of its own.
	 * @return the log, or an empty string
	 */
	default String log() {
		return "";
	}

	@Override
	void close();

}
