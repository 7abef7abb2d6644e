/**
 * A sample that forwards MQTT messages through Kafka to SQL, for a service that has
 * outgrown one machine.
 */
@NullMarked
package io.gobridge.mqtt.sample.kafkabridge;

import org.jspecify.annotations.NullMarked;
