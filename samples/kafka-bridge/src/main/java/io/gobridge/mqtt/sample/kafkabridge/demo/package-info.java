/**
 * The embedded servers and helpers that let the sample run by itself. A real service
 * needs none of them.
 */
@NullMarked
package io.gobridge.mqtt.sample.kafkabridge.demo;

import org.jspecify.annotations.NullMarked;
