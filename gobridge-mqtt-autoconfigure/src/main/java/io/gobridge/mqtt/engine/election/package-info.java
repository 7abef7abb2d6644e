/**
 * Decides whether a replica may lead, whether an instance is ready, and when a session's
 * second connection (for publishing) may connect. That connection shows whether a standby
 * reaches the broker. Events replace the {@code ElectionFacts}, and
 * {@code ElectionDecision} has the rules. The other classes do I/O, and report their
 * results as events. Internal.
 */
@NullMarked
package io.gobridge.mqtt.engine.election;

import org.jspecify.annotations.NullMarked;
