/**
 * What the sample brings along to run by itself. A real service needs none of it.
 */
@NullMarked
package io.gobridge.mqtt.sample.kafkabridge.demo;

import org.jspecify.annotations.NullMarked;
