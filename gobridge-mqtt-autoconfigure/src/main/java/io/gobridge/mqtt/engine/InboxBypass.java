package io.gobridge.mqtt.engine;

/**
 * A marker bean whose presence keeps messages out of the inboxes that the sessions are
 * configured to have. The route tester needs that: an inbox would deliver an unsettled
 * message again during a later test.
 */
public final class InboxBypass {

}
