/**
 * Routes: {@code @MqttRoute} and programmatic definitions, and how a handler is invoked.
 */
@NullMarked
package io.gobridge.mqtt.route;

import org.jspecify.annotations.NullMarked;
