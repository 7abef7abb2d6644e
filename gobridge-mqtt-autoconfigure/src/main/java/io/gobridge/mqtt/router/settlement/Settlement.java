package io.gobridge.mqtt.router.settlement;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.SettlementResult;

/**
 * Tells the source of a message, which is the broker, the inbox or a store, what its
 * routes have done with it. A route either settles the message when it is done with it,
 * or leaves it to the source for redelivery. Dispatch and failure handling know the
 * source only through this interface. Safe for any thread.
 */
public interface Settlement {

	/**
	 * Registers one route's delivery of the message with this settlement.
	 * @return the delivery added before it, or {@code null}
	 */
	default @Nullable Participant join(Participant participant) {
		return null;
	}

	/**
	 * Whether a handler may begin. If not, the source takes care of the message, normally
	 * by delivering it again.
	 */
	boolean begin(Participant participant);

	/** Whether the source has taken the message back before any handler began. */
	boolean isStale();

	default Origin origin() {
		return Origin.BROKER;
	}

	/** Names the source in log lines, such as "the broker" or "the inbox". */
	String source();

	/**
	 * Whether the message comes straight from the connection, and not from the inbox or a
	 * store.
	 */
	default boolean isLive() {
		return false;
	}

	/** The id by which an operator can skip the message, if its source gives one. */
	default @Nullable String id() {
		return null;
	}

	/** Whether the source can redeliver a message that a route leaves to it. */
	boolean canRedeliver();

	/** Whether the source still waits for the outcome. */
	boolean isOwed();

	/**
	 * Notes that one route is done with the message. It is settled when all its routes
	 * are done.
	 */
	void settledByRoute();

	/** Called first if the route settles the message without having handled it. */
	default void leaveOutOfReplays(LeftOut reason) {
	}

	/**
	 * Leaves the message to the source for redelivery, together with the later messages
	 * of its order key.
	 */
	void leave(Participant participant);

	/**
	 * Puts the message and all later messages of its order key back into the inbox, and
	 * lets the lane continue with other keys. The message may have failed, in its call or
	 * asynchronously, or may not have been attempted yet.
	 * <p>
	 * Afterwards the caller must not attempt this delivery again, although its handler
	 * may still settle it. {@link #begin} refuses the key's later deliveries that wait in
	 * a lane or a batch. If several messages of a key are held, the oldest is delivered
	 * again first, and each message keeps its own state.
	 * @param state what {@link DeliveryProgress#heldWith()} returns when the message
	 * comes back; it stays in memory, so it must be small and must not refer to the
	 * delivery
	 * @return {@code null} if the message cannot be held and has to wait in place: it is
	 * not from the inbox, failures are not isolated, or the route is ending. If the
	 * memory for tracking held messages is used up, the message is held all the same, and
	 * the route stops reading from the inbox
	 */
	default @Nullable ParkedMessages hold(Participant participant, Object state) {
		return null;
	}

	/**
	 * How many messages of the route may wait in memory behind the unfinished work of
	 * their keys once this one does, or {@link Integer#MAX_VALUE} if it cannot
	 * {@link #waitOnDisk}.
	 */
	default int waitingLimit() {
		return Integer.MAX_VALUE;
	}

	/**
	 * Puts a message that has not begun back into the inbox, with the later messages of
	 * its order key, until some work has ended. This settlement {@link #isStale() is
	 * stale} if that has succeeded.
	 */
	default void waitOnDisk(CompletionStage<?> until) {
	}

	/**
	 * Returns the progress for a route's delivery of the message. It is a new object, or
	 * the progress of an earlier delivery that is to be continued.
	 */
	default DeliveryProgress progress() {
		return new DeliveryProgress();
	}

	/**
	 * Notes that the handler has returned without a failure, and will settle the message
	 * later.
	 */
	default void handlerReturned() {
	}

	/** Asks the source to redeliver the messages that were left to it. */
	default void requestRedelivery() {
	}

	/**
	 * Identifies the current round of deliveries. For the broker, a round is a
	 * connection. A message that is left to its source is redelivered in a later round.
	 */
	default long round() {
		return 0;
	}

	/**
	 * Called after an unexpected error, which may have kept the route from settling the
	 * message. If the message is unsettled, it goes back to its source.
	 */
	void abort(Throwable failure);

	/** The result of the settlement, for a route that has just settled the message. */
	CompletableFuture<SettlementResult> result();

	/** Where a message comes from. */
	enum Origin {

		/** From the broker, directly or through the inbox. */
		BROKER,

		STORED_RETRY, REDRIVE

	}

	/** One route's delivery of a message. */
	interface Participant {

		String routeId();

		MqttDelivery delivery();

		/**
		 * Returns a key that is equal for the deliveries that one route handles in order.
		 */
		Object orderKey();

		/** How often its handler has been called. */
		int attempts();

		boolean isSettled();

		/**
		 * The delivery that {@link Settlement#join joined} the same settlement before
		 * this delivery, or {@code null} if this is the first.
		 */
		@Nullable Participant sibling();

	}

}
