/**
 * Pure functions that turn the topic filters that all routes want into the subscriptions
 * to request from the broker. Only {@code ConflictingDemandsException} is API.
 */
@NullMarked
package io.gobridge.mqtt.plan;

import org.jspecify.annotations.NullMarked;
