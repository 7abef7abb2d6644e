/**
 * The session with the broker: its API and settings, its connection epochs, and the ports
 * that the wire, the router and the publisher implement.
 */
@NullMarked
package io.gobridge.mqtt.session;

import org.jspecify.annotations.NullMarked;
