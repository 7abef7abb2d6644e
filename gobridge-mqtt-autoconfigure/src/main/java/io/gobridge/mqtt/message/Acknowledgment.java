package io.gobridge.mqtt.message;

import java.util.concurrent.CompletableFuture;

/**
 * Settles one delivery for one route. Works once, from any thread, without I/O on the
 * calling thread; every further call results in {@link SettlementResult#ALREADY_SETTLED}.
 * <p>
 * The acknowledgement leaves when all routes that the delivery matched have settled it
 * and, unless {@code session.ack-order} is {@code settled}, when everything received
 * before it at the same QoS has been settled too (MQTT 5, section 4.6). The returned
 * future therefore completes when the packet has been handed to the socket, not when the
 * method returns. It never completes exceptionally. Dependent stages may block, and may
 * wait for other acknowledgements: they do not run on a thread that the connection needs.
 * <p>
 * Once the connection has ended, the result is {@link SettlementResult#STALE}: the broker
 * delivers the message again on the next connection if it keeps the session.
 */
public interface Acknowledgment {

	/**
	 * The message has been handled: acknowledge it. Inside a Spring transaction this
	 * takes effect after the commit, and a rollback yields
	 * {@link SettlementResult#FAILED}. If the transaction waits for the result, or
	 * continues for a second, the future completes early with the result to be expected
	 * of a commit. A rollback still undoes the acknowledgement.
	 * @return the outcome
	 */
	CompletableFuture<SettlementResult> acknowledge();

	/**
	 * The message cannot be handled, now or later: it becomes a dead letter without any
	 * retry, regardless of what the route does on failures, and is acknowledged once the
	 * dead letter is durable. Without a dead-letter store it is acknowledged and dropped.
	 * @param reason why, for the log and the dead-letter record
	 * @return the outcome
	 */
	CompletableFuture<SettlementResult> reject(String reason);

	/**
	 * Leave the message to the broker: it stays unacknowledged and is delivered again on
	 * a later connection. Later messages are still acknowledged, except those on the same
	 * topic that this route has not started on: they are left as well, so that they do
	 * not overtake it. After {@code route.max-redeliveries} such connections the message
	 * becomes a dead letter instead. At QoS 0 the broker does not redeliver, so the
	 * message is dropped.
	 * @return {@link SettlementResult#STALE}, at once, if the message is left to the
	 * broker
	 */
	CompletableFuture<SettlementResult> redeliver();

}
