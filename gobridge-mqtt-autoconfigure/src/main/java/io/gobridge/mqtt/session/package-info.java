/**
 * The session with the broker: its API and settings, its successive connections (epochs),
 * and the interfaces that the transport, the router and the publisher implement.
 */
@NullMarked
package io.gobridge.mqtt.session;

import org.jspecify.annotations.NullMarked;
