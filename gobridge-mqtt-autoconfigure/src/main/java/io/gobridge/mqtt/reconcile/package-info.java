/**
 * Internal: brings the subscriptions at the broker in line with the plan. The property
 * types {@code BrokerType} and {@code UnknownHistory} are not internal.
 */
@NullMarked
package io.gobridge.mqtt.reconcile;

import org.jspecify.annotations.NullMarked;
