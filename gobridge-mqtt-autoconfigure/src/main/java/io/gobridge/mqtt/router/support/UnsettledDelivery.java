package io.gobridge.mqtt.router.support;

import java.time.Instant;
import java.util.List;

/**
 * A QoS 1 or QoS 2 message whose acknowledgement the broker is waiting for.
 *
 * @param topic its topic
 * @param routes the ids of the routes that have not settled it; none if it waits for one,
 * or for its dead letter to be written
 * @param since when it came
 */
public record UnsettledDelivery(String topic, List<String> routes, Instant since) {
}
