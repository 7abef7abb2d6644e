package io.gobridge.mqtt.deadletter;

/**
 * A session that takes its dead letters again. Internal.
 *
 * @param session its name
 */
public record RedriveTarget(String session, Redrive redrive) {
}
