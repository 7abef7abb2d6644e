package io.gobridge.mqtt.router.dispatch;

import java.time.Instant;

/**
 * A cause of failures that has turned out to lie in the messages, and not in an outage:
 * the route gave up a few such messages as a test, and the next message succeeded.
 *
 * @param cause the exception's class and line
 * @param since when the test ended
 * @param lastSeen when a message last failed with this cause
 */
public record BlamedCause(FailureCause cause, Instant since, Instant lastSeen) {

}
