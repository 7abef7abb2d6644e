/**
 * The connection to the broker, behind the interfaces of {@code session}. Eclipse Paho
 * supplies option types, the MQTT 5 CONNECT, and the threads that connect and read.
 */
@NullMarked
package io.gobridge.mqtt.transport;

import org.jspecify.annotations.NullMarked;
