/**
 * Internal, apart from the property types {@code BrokerType} and {@code UnknownHistory}.
 * Brings the subscriptions at the broker in line with the plan.
 */
@NullMarked
package io.gobridge.mqtt.reconcile;

import org.jspecify.annotations.NullMarked;
