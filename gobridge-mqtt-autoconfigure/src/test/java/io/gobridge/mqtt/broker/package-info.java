/**
 * The brokers, proxies and clients that the engine's tests run against: real brokers,
 * scripted brokers for exact packets and faults, proxies that record traffic or misbehave
 * on request, and independent clients. Everything listens on free loopback ports.
 */
@NullMarked
package io.gobridge.mqtt.broker;

import org.jspecify.annotations.NullMarked;
