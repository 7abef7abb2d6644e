/**
 * Turns the demands of many routes into the subscriptions to request from the broker:
 * pure functions. Only {@code ConflictingDemandsException} is API.
 */
@NullMarked
package io.gobridge.mqtt.plan;

import org.jspecify.annotations.NullMarked;
