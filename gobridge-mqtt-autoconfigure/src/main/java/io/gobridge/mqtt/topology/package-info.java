/**
 * Routes that come from the application's data: {@code MqttTopologyProvider} declares
 * them, and every instance asks for them.
 */
@NullMarked
package io.gobridge.mqtt.topology;

import org.jspecify.annotations.NullMarked;
