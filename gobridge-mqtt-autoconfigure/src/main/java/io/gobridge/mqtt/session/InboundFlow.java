package io.gobridge.mqtt.session;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Port that takes the messages of a session; the router implements it.
 */
public interface InboundFlow {

	/**
	 * A connection is up. Called before its first message is read, and after the previous
	 * epoch has been retired.
	 * @param epoch the new epoch
	 * @return takes the messages of that epoch
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	OfEpoch open(ConnectionEpoch epoch);

	/**
	 * Takes the messages of one epoch, in the order in which they came.
	 */
	interface OfEpoch {

		/**
		 * See {@link ConnectionListener#publish}.
		 * @param delivery the message
		 * @param packetId the packet identifier, 0 at QoS 0
		 * @param subscriptionIdentifiers the subscription identifiers
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		void accept(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers);

		/**
		 * See {@link ConnectionListener#poison}.
		 * @param message what could be read of the message
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		void poison(PoisonMessage message);

		/**
		 * See {@link ConnectionListener#released}.
		 * @param packetId the packet identifier
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		void released(int packetId);

		/**
		 * Takes no new message of this connection from now on: the broker sends it again
		 * on the next one. Running handlers continue, and their settlements are still
		 * written.
		 */
		@RunsOn(RunsOn.Kind.SESSION)
		void quiesce();

		/**
		 * We are about to end the connection, and have waited for handlers long enough.
		 * Unsettled messages are left to the broker, so that the acknowledgements of
		 * settled ones can be sent; a settlement that comes later is stale.
		 */
		@RunsOn(RunsOn.Kind.SESSION)
		void giveBack();

		/**
		 * The connection has ended and {@link ConnectionEpoch#isRetired()} is true. What
		 * was not settled is left to the broker.
		 */
		@RunsOn(RunsOn.Kind.SESSION)
		void retired();

	}

	/**
	 * Takes no new message from now on: QoS 1 and QoS 2 stay unacknowledged, QoS 0 is
	 * dropped. Running handlers continue, and their settlements are still written.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void quiesce();

	/**
	 * Whether a handler still runs or waits for one that runs, and its delivery could
	 * still be settled.
	 * @return whether there is nothing to wait for before the connection is closed
	 */
	boolean isIdle();

	/**
	 * What has kept this from being {@linkplain #isIdle() idle} for longest.
	 * @return words for the log, or {@code null} if no message is unacknowledged
	 */
	default @Nullable String waitsFor() {
		return null;
	}

	/**
	 * Whether the session is degraded although its connection and its subscriptions are
	 * as they should be: wanted messages are stuck, so that the broker sends less and
	 * less. Read with every snapshot.
	 * @return whether somebody should look into it
	 */
	boolean needsAttention();

	/**
	 * Ends for good: handlers that still run are interrupted, and threads end.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void stop();

	/**
	 * Whether something that no redelivery would bring again has yet to be stored, such
	 * as a reply that the stop has failed. Asked after {@link #stop()}.
	 * @return whether the stores have to stay open
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default boolean holdsOnlyCopies() {
		return false;
	}

	/**
	 * Closes what {@link #stop()} has left open for {@linkplain #holdsOnlyCopies() only
	 * copies}.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	default void finishStop() {
	}

	/**
	 * Completes when the inbox, if there is one, has stored its progress and is closed.
	 */
	default CompletableFuture<Void> closeInbox() {
		return CompletableFuture.completedFuture(null);
	}

}
