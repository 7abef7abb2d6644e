package io.gobridge.mqtt.router.dispatch;

import java.util.List;

/**
 * Records which messages of a route are in its handler, so that the next process can
 * identify them after a crash. The next process treats them as suspects, since one of
 * them may have caused the crash. These records are called the crash journal. Called on
 * the threads of handlers.
 */
public interface CallRecorder {

	/**
	 * Records nothing, for a route that does not read its messages from the durable
	 * inbox.
	 */
	CallRecorder NONE = new CallRecorder() {
	};

	/**
	 * Whether a message needs a handler call of its own, outside any batch, as a suspect
	 * does.
	 */
	default boolean isSuspect(RoutedDelivery delivery) {
		return false;
	}

	/**
	 * Whether {@link #called} may block for this message while another suspect is in a
	 * handler.
	 */
	default boolean waitsForSuspects(RoutedDelivery delivery) {
		return false;
	}

	/** Whether a message has crashed the process so often that it is given up. */
	default boolean crashesProcess(RoutedDelivery delivery) {
		return false;
	}

	/**
	 * Records that application code is about to get messages. Blocks for a suspect while
	 * another suspect is in a handler.
	 * @throws java.util.concurrent.CancellationException if the session stops first
	 */
	default void called(List<RoutedDelivery> deliveries) {
	}

	/**
	 * Blocks until handlers may run. In a replicated session, handlers must wait while
	 * this instance cannot renew its lease as the leader.
	 * @throws java.util.concurrent.CancellationException if the session stops first
	 */
	default void admit() {
	}

	/**
	 * Notes that the call with these messages has ended. The note is written with the
	 * next call or {@link #flush()}.
	 */
	default void returned(List<RoutedDelivery> deliveries) {
	}

	/** Called when a handler has thrown, before its failure is handled. */
	default void threw() {
		flush();
	}

	/**
	 * Writes the notes of {@link #returned} to the journal. A caller needs this method
	 * only if no further handler call follows at once.
	 */
	default void flush() {
	}

}
