/**
 * Internal: turns a handler's return value into a future.
 */
@NullMarked
package io.gobridge.mqtt.route.result;

import org.jspecify.annotations.NullMarked;
