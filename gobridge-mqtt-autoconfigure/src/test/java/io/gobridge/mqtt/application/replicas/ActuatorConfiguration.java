package io.gobridge.mqtt.application.replicas;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * The starter with its endpoints, health, metrics and a login, on either web stack. This
 * starts faster than all auto-configurations. The list is in {@code META-INF/spring}.
 */
@ImportAutoConfiguration
class ActuatorConfiguration {

}
