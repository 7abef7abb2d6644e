/**
 * Decides whether a replica may lead, whether an instance is ready, and when a session's
 * second connection (for publishing) may connect. The second connection also shows
 * whether a standby can reach the broker. {@code ElectionFacts} holds the state, which
 * each event updates, and {@code ElectionDecision} derives the decisions from that state.
 * The other classes do I/O, and report their results as events. Internal.
 */
@NullMarked
package io.gobridge.mqtt.engine.election;

import org.jspecify.annotations.NullMarked;
