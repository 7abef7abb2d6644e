package io.gobridge.mqtt.router.support;

import java.util.List;

import io.gobridge.mqtt.deadletter.DeadLetterCause;

/**
 * Why the keys of a route wait although their exception is no known outage.
 *
 * @param cause the cause for which most of them wait
 * @param causes one such exception with its causes, whose messages may quote values
 */
public record InferredOutage(FailureCause cause, List<DeadLetterCause> causes) {

}
