package io.gobridge.mqtt.engine;

/**
 * A marker bean that keeps the sessions from storing received messages in their inboxes.
 * Route tests register this bean, since an inbox would deliver an unfinished message
 * again during a later test.
 */
public final class InboxBypass {

}
