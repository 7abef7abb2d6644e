package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.deadletter.RetryStore;

/**
 * How messages are handled again later.
 *
 * @param store where they wait
 * @param delays how often, and after which delays
 * @param maxRecords how many may wait; what fails beyond that becomes a dead letter at
 * once
 */
public record RetryLater(RetryStore store, RouterSettings.Retry delays, int maxRecords) {
}
