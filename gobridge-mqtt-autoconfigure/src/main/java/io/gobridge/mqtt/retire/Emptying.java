package io.gobridge.mqtt.retire;

import java.util.List;

import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * Port to an ordinary session without routes, which removes all that an old one has
 * subscribed and keeps what waits in it as dead letters. Safe for any thread.
 */
public interface Emptying extends AutoCloseable {

	/**
	 * Opens its stores and connects. Waits for neither the broker nor a database.
	 * @throws io.gobridge.mqtt.store.StoreException if the embedded store cannot be
	 * opened
	 */
	void begin();

	/**
	 * Returns how far it has come.
	 * @return what is left
	 * @throws IllegalStateException if it does not go on, with the reason
	 */
	Progress progress();

	/**
	 * Disconnects and releases everything. The broker keeps the session. Waits a few
	 * seconds at most, also on a thread that is interrupted.
	 */
	@Override
	void close();

	/**
	 * How far emptying has come.
	 *
	 * @param empty whether the broker has no subscription and no message of it any more,
	 * as far as that can be proven from outside
	 * @param filters what is still to be removed
	 * @param deadLetters how many messages were kept so far
	 * @param problem what keeps it from going on, with what can be done, or {@code null}
	 */
	record Progress(boolean empty, List<String> filters, long deadLetters, @Nullable String problem) {

		Progress with(String problem) {
			return (this.problem != null) ? this : new Progress(this.empty, this.filters, this.deadLetters, problem);
		}

	}

	/** Creates sessions that empty one. */
	@FunctionalInterface
	interface Factory {

		/**
		 * Creates a session.
		 * @param connector connects it
		 * @param address where to: the node of a cluster that has just answered
		 * @param protocol what it speaks
		 */
		Emptying create(BrokerConnector connector, String address, ProtocolVersion protocol);

	}

}
