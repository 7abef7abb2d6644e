/**
 * Tests of reconciliation, which makes the broker's subscriptions match the routes.
 */
@NullMarked
package io.gobridge.mqtt.reconcile;

import org.jspecify.annotations.NullMarked;
