package io.gobridge.mqtt.actuate;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * The starter with JDBC, health, meters and its endpoints on Spring MVC, which starts
 * faster than all auto-configurations. The file of this name in {@code META-INF/spring}
 * lists them.
 */
@ImportAutoConfiguration
public class StarterWithEndpoints {

}
