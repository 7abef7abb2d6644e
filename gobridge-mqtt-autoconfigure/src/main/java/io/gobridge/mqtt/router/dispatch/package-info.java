/**
 * Internal: takes a delivery through one route (its lane, its batch and its handler).
 */
@NullMarked
package io.gobridge.mqtt.router.dispatch;

import org.jspecify.annotations.NullMarked;
