package io.gobridge.mqtt.chaos.replicated;

import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * An operator's discard of one topic's backlog and handled messages, unless it was
 * refused.
 *
 * @param until the messages arrived before this time
 * @param confirmed false if the request's outcome is unknown
 */
record Erasure(String topic, long until, Span time, boolean confirmed) {
}
