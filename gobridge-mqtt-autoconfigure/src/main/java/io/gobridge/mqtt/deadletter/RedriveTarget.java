package io.gobridge.mqtt.deadletter;

/**
 * A session into which dead letters can be redriven. Internal.
 *
 * @param session the session's name
 * @param provided whether a topology provider has declared the session at run time. Such
 * a session may belong to one end user, so its routes are not offered as targets for the
 * dead letters of other sessions
 */
public record RedriveTarget(String session, boolean provided, Redrive redrive) {
}
