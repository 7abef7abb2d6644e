package io.gobridge.mqtt.deadletter;

/**
 * A session into which dead letters can be redriven. Internal.
 *
 * @param session its name
 * @param provided whether the application has defined the session at run time, through a
 * topology provider. It may then belong to one user, so its routes are not offered for
 * other sessions' dead letters
 */
public record RedriveTarget(String session, boolean provided, Redrive redrive) {
}
