/**
 * Brings the subscriptions at the broker in line with the plan, which is the
 * subscriptions that all routes want. Internal, except for the property types
 * {@code BrokerType} and {@code UnknownHistory}.
 */
@NullMarked
package io.gobridge.mqtt.reconcile;

import org.jspecify.annotations.NullMarked;
