package io.gobridge.mqtt.route;

import java.util.List;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.transaction.DeclaredTransaction;

/**
 * Handles the deliveries of a batch route together. Each is read separately first, so
 * that an unreadable one does not fail the others.
 */
public interface BatchRouteHandler extends MqttRouteHandler {

	/**
	 * Reads one delivery: converts and validates what the handler needs. Each result goes
	 * to one call only, so a delivery is read again after a failed batch.
	 * @param delivery the delivery
	 * @return its element in the list that {@link #handle(List)} receives
	 * @throws Exception if it cannot be read or is invalid
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	Object read(MqttDelivery delivery) throws Exception;

	/**
	 * Handles a batch.
	 * @param elements the results of reading, in the order of receipt, at least one
	 * @return completes when the batch has been handled, or {@code null} if it has been
	 * @throws Exception if the batch could not be handled, or only one message of it if
	 * this is an {@link MqttBatchException}
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	@Nullable CompletionStage<?> handle(List<Object> elements) throws Exception;

	/**
	 * Returns the class of every converted payload.
	 * @return {@code null} if it is unknown
	 */
	default @Nullable Class<?> payloadType() {
		return null;
	}

	/**
	 * Returns whether the result of a call is published. A failed call has no result, so
	 * none of its messages counts as handled.
	 * @return {@code true} with {@code @SendTo}
	 */
	default boolean publishesResults() {
		return false;
	}

	/**
	 * Returns the transaction that is declared around {@link #handle(List)}.
	 * @return the transaction, or {@code null} if none is known
	 */
	default @Nullable DeclaredTransaction transaction() {
		return null;
	}

	/**
	 * Returns whether every failure of {@link #handle(List)} rolls back its work.
	 * @return {@code false} if a failed call may leave rows behind
	 */
	default boolean isUndoneByFailure() {
		return false;
	}

	/**
	 * Handles one delivery, as a batch of one.
	 */
	@Override
	default @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		try {
			return handle(List.of(read(delivery)));
		}
		catch (MqttBatchException ex) {
			// In a batch of one, the index says nothing.
			throw (ex.getCause() instanceof Exception cause) ? cause : ex;
		}
	}

}
