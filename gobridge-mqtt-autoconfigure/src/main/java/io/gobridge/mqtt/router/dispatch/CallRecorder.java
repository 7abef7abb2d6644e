package io.gobridge.mqtt.router.dispatch;

import java.util.List;

/**
 * Records which messages of a route are in its handler, so that the next process knows
 * them after a crash. They are its <i>suspects</i>. Called on the threads of handlers.
 */
public interface CallRecorder {

	/** For a source that keeps no such record. */
	CallRecorder NONE = new CallRecorder() {
	};

	/** Whether a message must not share a call with others. */
	default boolean isSuspect(RoutedDelivery delivery) {
		return false;
	}

	/** Whether a message has crashed the process so often that it is given up. */
	default boolean crashesProcess(RoutedDelivery delivery) {
		return false;
	}

	/**
	 * Code of the application is about to get messages. A suspect waits for its turn.
	 * @throws java.util.concurrent.CancellationException if the session stops first
	 */
	default void called(List<RoutedDelivery> deliveries) {
	}

	/**
	 * Waits until handlers may work, which a replica's lease can suspend.
	 * @throws java.util.concurrent.CancellationException if the session stops first
	 */
	default void admit() {
	}

	/** That call has ended. Recorded with the next call or {@link #flush()}. */
	default void returned(List<RoutedDelivery> deliveries) {
	}

	/** That call has thrown, and is about to be treated as a failure. */
	default void threw() {
		flush();
	}

	/** No call follows at once. */
	default void flush() {
	}

}
