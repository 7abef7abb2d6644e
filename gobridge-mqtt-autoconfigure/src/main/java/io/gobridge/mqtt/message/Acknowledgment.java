package io.gobridge.mqtt.message;

import java.util.concurrent.CompletableFuture;

/**
 * Settles one delivery for one route. Works once, from any thread, without I/O on the
 * calling thread; every further call results in {@link SettlementResult#ALREADY_SETTLED}.
 * <p>
 * A message from the inbox, as by default, is acknowledged to the broker once it is
 * stored. Settling it concerns only this route, and waits neither for other messages nor
 * for a connection.
 * <p>
 * Without an inbox, the acknowledgement leaves when all routes that the delivery matched
 * have settled it and, unless {@code session.ack-order} is {@code settled}, when
 * everything received before it at the same QoS has been settled too (MQTT 5, section
 * 4.6). The returned future therefore completes when the packet has been handed to the
 * socket, not when the method returns. Once the connection has ended, the result is
 * {@link SettlementResult#STALE}: the broker delivers the message again on the next
 * connection if it keeps the session.
 * <p>
 * The future never completes exceptionally. Dependent stages may block, and may wait for
 * other acknowledgements: they do not run on a thread that the connection needs.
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
	 * Have the message delivered again: by the inbox after a delay, or without one by the
	 * broker on a later connection, until which it stays unacknowledged. Later messages
	 * are still settled, except those on the same topic that this route has not started
	 * on: they wait as well, so that they do not overtake it. After
	 * {@code route.max-redeliveries} redeliveries the message becomes a dead letter
	 * instead. The broker does not redeliver at QoS 0, so such a message is dropped
	 * unless it came through the inbox.
	 * @return {@link SettlementResult#STALE}, at once, if the message is to be delivered
	 * again
	 */
	CompletableFuture<SettlementResult> redeliver();

	/**
	 * This attempt has failed, as if the handler had thrown the exception: the route
	 * retries, waits out an outage, asks its failure handler, or gives the message up.
	 * During the handler's call that happens when the call ends; if the handler also
	 * throws, the thrown exception counts. The next attempt gets another acknowledgment,
	 * and this one has no further effect.
	 * <p>
	 * It does not wait for a transaction of the application, and does not roll it back.
	 * That of {@code deduplicateBy} or {@code transactionSize} is rolled back.
	 * <p>
	 * The default implementation, which only those of applications use, calls
	 * {@link #redeliver()}.
	 * @param failure the cause; a {@link java.util.concurrent.CompletionException} is
	 * unwrapped
	 * @return {@link SettlementResult#STALE}, at once and whatever becomes of the
	 * message; {@link SettlementResult#ALREADY_SETTLED} if the message is settled, or
	 * this attempt has failed before
	 */
	default CompletableFuture<SettlementResult> fail(Throwable failure) {
		return redeliver();
	}

}
