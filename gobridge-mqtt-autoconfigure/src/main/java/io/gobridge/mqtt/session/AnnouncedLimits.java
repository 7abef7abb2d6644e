package io.gobridge.mqtt.session;

import org.jspecify.annotations.Nullable;

/**
 * The limits in our CONNECT of MQTT 5, after any customizer has changed them.
 *
 * @param receiveMaximum how many messages the broker may leave unacknowledged
 * @param maximumPacketSize the largest packet in bytes that it may send, or {@code null}
 * for any size
 */
public record AnnouncedLimits(int receiveMaximum, @Nullable Long maximumPacketSize) {

}
