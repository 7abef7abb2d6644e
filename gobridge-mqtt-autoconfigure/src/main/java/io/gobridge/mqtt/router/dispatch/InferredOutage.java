package io.gobridge.mqtt.router.dispatch;

import java.util.List;

import io.gobridge.mqtt.deadletter.DeadLetterCause;

/**
 * An outage that a route assumes because most of its order keys (normally topics) fail,
 * although their exception is not known to mean an outage.
 *
 * @param cause the cause for which most keys wait
 * @param causes one such exception with its causes, whose messages may quote application
 * data
 */
public record InferredOutage(FailureCause cause, List<DeadLetterCause> causes) {

}
