/**
 * A worker, which stores the records of some Kafka partitions as rows.
 */
@NullMarked
package io.gobridge.mqtt.sample.kafkabridge.worker;

import org.jspecify.annotations.NullMarked;
