package io.gobridge.mqtt.router.support;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.RecoveryRequests;
import io.gobridge.mqtt.transaction.ApplicationPools;
import org.jspecify.annotations.Nullable;

/**
 * What a router is connected to.
 *
 * @param recovery where to ask for a new connection
 * @param orphans is told of deliveries that nothing wants
 * @param observations watches the handlers
 * @param deadLetters keeps what could not be handled, or {@code null} if nothing does
 * @param reserveDeadLetters keeps what {@code deadLetters} will not take, or {@code null}
 * @param deadLetterListener is told of dead letters
 * @param degradations where the router reports what it cannot do
 * @param callers completes the application's futures, on threads that their callbacks may
 * block
 * @param replies takes the replies that requests wait for
 * @param errorReplies answers requests that were given up
 * @param retryLater keeps what is to be handled again later, or {@code null} if that is
 * not possible
 * @param ours whether this instance may use the session
 * @param pools the connection pools that handlers may use
 */
public record RouterPorts(RecoveryRequests recovery, OrphanListener orphans, ReceiveObservations observations,
		@Nullable DeadLetterStore deadLetters, @Nullable DeadLetterStore reserveDeadLetters,
		DeadLetterListener deadLetterListener, Degradations degradations, Executor callers, ReplyIntake replies,
		ErrorReplies errorReplies, @Nullable RetryLater retryLater, BooleanSupplier ours, ApplicationPools pools) {

}
