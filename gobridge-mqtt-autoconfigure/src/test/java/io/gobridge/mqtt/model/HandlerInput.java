package io.gobridge.mqtt.model;

import java.time.Instant;

/**
 * One delivery of a message to a handler of an {@link InboxRun}.
 *
 * @param round the number of the replay whose de-duplication keys the delivery has, or 0
 */
record HandlerInput(InboxMessage message, Instant receivedAt, long round) {
}
