/**
 * Internal: the state machine of a session (connecting, reconnecting and stopping).
 */
@NullMarked
package io.gobridge.mqtt.session.lifecycle;

import org.jspecify.annotations.NullMarked;
