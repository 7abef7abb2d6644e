/**
 * Adapters for Spring Integration: an inbound channel adapter for a route and an outbound
 * adapter for the template, both also in the DSL. A session can serve as the
 * {@code ClientManager} of an application's existing adapters. The package also publishes
 * the leadership events of exclusive sessions. Only the {@code ClientManager} needs
 * {@code spring-integration-mqtt}.
 */
@NullMarked
package io.gobridge.mqtt.integration;

import org.jspecify.annotations.NullMarked;
