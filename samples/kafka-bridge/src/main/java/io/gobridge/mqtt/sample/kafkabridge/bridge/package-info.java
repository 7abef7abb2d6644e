/**
 * The bridge, which forwards each MQTT message from its inbox to Kafka.
 */
@NullMarked
package io.gobridge.mqtt.sample.kafkabridge.bridge;

import org.jspecify.annotations.NullMarked;
