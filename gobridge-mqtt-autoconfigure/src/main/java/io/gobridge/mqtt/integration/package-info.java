/**
 * Spring Integration: a route as an inbound channel adapter, the template as an outbound
 * one, both also in the DSL, and a session as the {@code ClientManager} of an
 * application's existing adapters. Also leader election on a {@code LockRegistry}. Only
 * the {@code ClientManager} needs {@code spring-integration-mqtt}.
 */
@NullMarked
package io.gobridge.mqtt.integration;

import org.jspecify.annotations.NullMarked;
