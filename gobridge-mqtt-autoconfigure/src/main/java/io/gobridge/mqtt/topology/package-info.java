/**
 * Routes that come from the application's data: {@code MqttTopologyProvider} declares
 * them, and every instance of the application asks its own providers.
 */
@NullMarked
package io.gobridge.mqtt.topology;

import org.jspecify.annotations.NullMarked;
