/**
 * The connection to the broker, behind the interfaces of {@code session}. Eclipse Paho
 * supplies the options, and encodes the MQTT 5 CONNECT.
 */
@NullMarked
package io.gobridge.mqtt.transport;

import org.jspecify.annotations.NullMarked;
