package io.gobridge.mqtt.engine;

/**
 * A marker bean that makes received messages bypass the sessions' inboxes, which would
 * store them durably. Route tests register it, since an inbox would deliver an unfinished
 * message again during a later test.
 */
public final class InboxBypass {

}
