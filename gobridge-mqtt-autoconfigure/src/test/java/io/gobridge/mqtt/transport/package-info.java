/**
 * Tests of the MQTT transport, against raw bytes, a scripted broker and real brokers.
 */
@NullMarked
package io.gobridge.mqtt.transport;

import org.jspecify.annotations.NullMarked;
