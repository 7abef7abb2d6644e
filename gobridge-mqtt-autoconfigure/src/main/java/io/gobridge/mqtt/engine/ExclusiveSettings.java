package io.gobridge.mqtt.engine;

import java.time.Duration;

/**
 * How instances take turns with an exclusive session.
 *
 * @param lockKey the key of the leader's lock
 * @param role the name of the leadership in events
 * @param timeToLive how long the lock lives without renewal
 */
public record ExclusiveSettings(String lockKey, String role, Duration timeToLive) {

}
