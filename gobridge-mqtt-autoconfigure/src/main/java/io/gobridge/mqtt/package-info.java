/**
 * GoBridge MQTT: a Spring Boot starter for MQTT messages that must not be lost. The build
 * checks that its sub-packages have no cyclic dependencies.
 */
@NullMarked
package io.gobridge.mqtt;

import org.jspecify.annotations.NullMarked;
