package io.gobridge.mqtt.outbox;

import java.time.Duration;

/**
 * How a session uses its outbox.
 *
 * @param byDefault whether messages at QoS 1 and 2 are durable unless their options say
 * otherwise
 * @param timeout how long a caller waits for the broker unless its options say otherwise
 * @param bufferMemory how many bytes may wait to be written to the store
 * @param renewableCredentials whether a new connection may have other credentials
 */
public record OutboxSettings(boolean byDefault, Duration timeout, long bufferMemory, boolean renewableCredentials) {

}
