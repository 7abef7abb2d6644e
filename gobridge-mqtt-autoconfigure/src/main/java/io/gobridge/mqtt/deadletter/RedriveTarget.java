package io.gobridge.mqtt.deadletter;

/**
 * A session that takes its dead letters again. Internal.
 *
 * @param session its name
 * @param provided whether it may be one user's, so that its routes are not offered for
 * the dead letters of others
 */
public record RedriveTarget(String session, boolean provided, Redrive redrive) {
}
