/**
 * GoBridge MQTT: a Spring Boot starter for MQTT messages that must not be lost. The
 * packages below this one have no cycles, which the build proves.
 */
@NullMarked
package io.gobridge.mqtt;

import org.jspecify.annotations.NullMarked;
