package io.gobridge.mqtt.session;

import org.jspecify.annotations.Nullable;

/**
 * The limits in our MQTT 5 CONNECT packet, after any customizer has changed them.
 * Internal.
 *
 * @param receiveMaximum how many unacknowledged messages the broker may send
 * @param maximumPacketSize the largest packet in bytes that the broker may send, or
 * {@code null} for any size
 */
public record AnnouncedLimits(int receiveMaximum, @Nullable Long maximumPacketSize) {

}
