/**
 * The connection to the broker, which implements the interfaces of the {@code session}
 * package. Eclipse Paho supplies the class of the connection options, and encodes the
 * MQTT 5 CONNECT.
 */
@NullMarked
package io.gobridge.mqtt.transport;

import org.jspecify.annotations.NullMarked;
