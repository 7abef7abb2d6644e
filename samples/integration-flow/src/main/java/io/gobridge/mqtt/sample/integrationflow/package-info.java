/**
 * A Spring Integration flow that receives messages on one MQTT topic, transforms them,
 * and publishes them to another.
 */
@NullMarked
package io.gobridge.mqtt.sample.integrationflow;

import org.jspecify.annotations.NullMarked;
