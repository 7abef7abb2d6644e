/**
 * Internal: the byte stream below MQTT (TCP, proxy tunnels, TLS and WebSocket).
 */
@NullMarked
package io.gobridge.mqtt.transport.socket;

import org.jspecify.annotations.NullMarked;
